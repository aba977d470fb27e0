package io.balsa.raft.jackson;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.InvalidInputException;
import io.balsa.raft.RequestCodec;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.lang.ref.Reference;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No command that the leader admits fills a heap of which the state needs half. */
class HeapLimitTest {
  record Wide(
      long a,
      long b,
      long c,
      long d,
      long e,
      long f,
      long g,
      long h,
      long i,
      long j,
      long k,
      long l,
      long m,
      long n,
      long o,
      long p,
      long q,
      long r,
      long s,
      long t,
      long u,
      long v,
      long w,
      long x) {}

  record Load(
      String text,
      byte[] data,
      Map<String, String> flags,
      List<Wide> objects,
      List<Set<Long>> sets,
      Set<BigInteger> numbers,
      Set<URI> links) {}

  /** A command of any size. */
  private record Shape(String start, IntFunction<String> element, String end) {
    byte[] command(int maxBytes) {
      ByteArrayOutputStream out = new ByteArrayOutputStream(maxBytes);
      out.writeBytes(("Load {" + start).replace('\'', '"').getBytes(UTF_8));
      for (int i = 0; out.size() < maxBytes - 1000; i++) {
        out.writeBytes(element.apply(i).replace('\'', '"').getBytes(UTF_8));
      }
      out.writeBytes((end + "}").replace('\'', '"').getBytes(UTF_8));
      return out.toByteArray();
    }
  }

  private static final Shape TEXT = new Shape("'text':'", i -> "[{,\\\\\\'".repeat(10), "'");
  private static final Shape DATA = new Shape("'data':'", i -> "AAAA".repeat(10), "'");
  private static final List<Shape> COSTLY =
      List.of(
          new Shape("'text':'", i -> "abcd".repeat(10), "\u20ac'"),
          new Shape("'text':'", i -> "abcd".repeat(10), "\\u20ac'"),
          new Shape("'flags':{'data':'", i -> "AAAA".repeat(10), "'}"),
          new Shape("'flags':{", i -> "'" + i + "':'on',", "'':''}"),
          new Shape("'objects':[", i -> "{},", "{}]"),
          new Shape("'sets':[", i -> "[999],", "[]]"),
          new Shape("'numbers':[", i -> i + ",", "0]"),
          new Shape("'links':[", i -> "'a://b@c/" + i + "?d#e',", "'']"));

  @Test
  void limitDependsOnTheShape() {
    HeapLimit limit = new HeapLimit(Set.of(Load.class, Wide.class), 16 << 20);
    limit.check(TEXT.command(1 << 19));
    limit.check(DATA.command(1 << 20));
    for (Shape shape : COSTLY) {
      limit.check(shape.command(20_000));
      assertThatThrownBy(() -> limit.check(shape.command(1 << 20)), shape.start)
          .isInstanceOf(InvalidInputException.class)
          .hasMessageContaining("heap/4");
    }
  }

  /** The check estimates only requests that are long enough to reach the limit. */
  @Test
  void refusesTheShortestRequestBeyondTheLimit() {
    int brace = 16 + 8 * Wide.class.getRecordComponents().length + 1;
    HeapLimit limit = new HeapLimit(Set.of(Load.class, Wide.class), 4L * 1000 * brace);
    for (String piece : List.of("{", "[", ",", "\"", "\":", ":", "\"\\", "\u20ac")) {
      byte[] shortest = Arrays.copyOf(piece.repeat(1000).getBytes(UTF_8), 1000);
      assertThat(limit.estimate(shortest)).as(piece).isLessThanOrEqualTo(1000 * brace);
    }
    limit.check("{".repeat(1000).getBytes(UTF_8));
    assertThatThrownBy(() -> limit.check("{".repeat(1001).getBytes(UTF_8)))
        .isInstanceOf(InvalidInputException.class);
  }

  @Tag("slow")
  @Test
  void largestAdmittedCommandsFit(@TempDir Path directory) throws Exception {
    Path output = directory.resolve("output");
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String classes =
        System.getProperty("java.class.path")
            + File.pathSeparator
            + System.getProperty("jdk.module.path", "");
    Process node =
        new ProcessBuilder(java, "-Xmx128m", "-XX:+UseG1GC", "-cp", classes, Node.class.getName())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(node.waitFor(2, TimeUnit.MINUTES)).isTrue();
      assertThat(node.exitValue()).as(Files.readString(output)).isZero();
    } finally {
      node.destroyForcibly();
    }
  }

  /** Executes nearly the largest command of each shape that passes the check. */
  static final class Node {
    public static void main(String[] args) {
      RequestCodec<Load, Boolean> codec = JsonCodec.of(Load.class, Boolean.class);
      int heap = (int) Runtime.getRuntime().maxMemory();
      byte[][] state = new byte[heap / 2 / 16_384][16_384];
      for (Shape shape : Stream.concat(Stream.of(TEXT, DATA), COSTLY.stream()).toList()) {
        int size = heap / 16;
        while (!execute(codec, shape.command(size))) {
          size -= size / 8;
        }
        System.out.println(shape.start + " executed with " + size + " bytes");
      }
      Reference.reachabilityFence(state);
    }

    private static boolean execute(RequestCodec<Load, Boolean> codec, byte[] command) {
      try {
        codec.checkKnown(command);
      } catch (InvalidInputException e) {
        return false;
      }
      return codec.execute(command, load -> true) != null;
    }
  }
}
