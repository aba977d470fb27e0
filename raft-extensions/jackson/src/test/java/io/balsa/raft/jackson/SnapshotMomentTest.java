package io.balsa.raft.jackson;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.balsa.raft.SnapshotWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DayOfWeek;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32;
import java.util.zip.CheckedOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A snapshot has the state of its moment, although only the outer collections were copied. */
class SnapshotMomentTest {
  record Carts(Map<String, List<String>> carts) {}

  record Box<T>(T content) {}

  sealed interface Entry {}

  record Text(String text, Entry next, Optional<Instant> expiry) implements Entry {}

  enum Mark implements Entry {
    DELETED
  }

  sealed interface Part {}

  record Items(List<String> items) implements Part {}

  static final class Account {
    @JsonProperty long balance;
  }

  private final List<String> items = new ArrayList<>(List.of("tea"));

  @Test
  void laterCommandsDoNotChangeInnerCollections() throws IOException {
    record InRecord(Items items) {}
    record InSealed(List<? extends Part> parts) {}
    record InGeneric(Map<String, Box<List<String>>> boxes) {}
    record InOptional(Optional<List<String>> items) {}
    record InArray(Items[] all) {}
    for (Record image :
        List.of(
            new Carts(Map.of("ann", items)),
            new InRecord(new Items(items)),
            new InSealed(List.of(new Items(items))),
            new InGeneric(Map.of("ann", new Box<>(items))),
            new InOptional(Optional.of(items)),
            new InArray(new Items[] {new Items(items)}))) {
      assertUnchanged(image, () -> items.add("milk"));
    }
  }

  @Test
  void laterCommandsDoNotChangeInnerObjectsOrArrays() throws IOException {
    record Accounts(Map<String, Account> accounts) {}
    record Bitmaps(Map<String, byte[]> bitmaps) {}
    record Grid(long[][] rows) {}
    Account account = new Account();
    byte[] bitmap = {0};
    long[] row = {0};
    assertUnchanged(new Accounts(Map.of("ann", account)), () -> account.balance++);
    assertUnchanged(new Bitmaps(Map.of("ann", bitmap)), () -> bitmap[0]++);
    assertUnchanged(new Grid(new long[][] {row}), () -> row[0]++);
  }

  /** A change of the copy shows when it is read, without a clock. */
  @Test
  void flatStateIsWrittenAfterThePause() throws IOException {
    record Flat(
        long next,
        List<String> items,
        Map<Long, Entry> entries,
        Set<? extends Box<DayOfWeek>> days,
        Text latest,
        byte[] data) {}
    SnapshotWriter writer = JsonCodec.snapshot(new Flat(1, items, Map.of(), Set.of(), null, null));
    items.add("milk");
    assertThat(written(writer)).contains("milk");
  }

  @Test
  void deepCopyIsWrittenAfterThePause() throws IOException {
    SnapshotWriter writer = JsonCodec.snapshotOfDeepCopy(new Carts(Map.of("ann", items)));
    items.add("milk");
    assertThat(written(writer)).contains("milk");
  }

  private static void assertUnchanged(Record image, Runnable command) throws IOException {
    String before = written(JsonCodec.snapshot(image));
    SnapshotWriter writer = JsonCodec.snapshot(image);
    command.run();
    assertThat(written(writer)).isEqualTo(before);
    assertThat(written(JsonCodec.snapshot(image))).isNotEqualTo(before);
  }

  private static String written(SnapshotWriter writer) throws IOException {
    try (writer) {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      writer.writeTo(out);
      return out.toString(UTF_8);
    }
  }

  @Tag("slow")
  @Test
  void nestedStateMayFill40PercentOfTheHeap(@TempDir Path directory, @TempDir Path temporary)
      throws Exception {
    Path output = directory.resolve("output");
    Process node =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx128m",
                "-Djava.io.tmpdir=" + temporary,
                "-cp",
                System.getProperty("java.class.path"),
                LargeState.class.getName())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(node.waitFor(2, TimeUnit.MINUTES)).isTrue();
      assertThat(node.exitValue()).as(Files.readString(output)).isZero();
      assertThat(temporary).isEmptyDirectory();
    } finally {
      node.destroyForcibly();
    }
  }

  /** Its texts are random, and their JSON is twice as large as they are. */
  static final class LargeState {
    public static void main(String[] args) throws IOException {
      Map<String, List<String>> carts = new TreeMap<>();
      Random random = new Random(1);
      char[] text = new char[10_000];
      for (int i = 0; i < Runtime.getRuntime().maxMemory() * 0.4 / text.length; i++) {
        for (int j = 0; j < text.length; j++) {
          text[j] = (char) random.nextInt(0x80, 0x100);
        }
        carts.put("user" + i, new ArrayList<>(List.of(new String(text))));
      }
      long expected = checksum(JsonCodec.snapshotOfDeepCopy(new Carts(carts)));
      SnapshotWriter writer = JsonCodec.snapshot(new Carts(new TreeMap<>(carts)));
      carts.values().forEach(cart -> cart.add("later"));
      assertThat(checksum(writer)).isEqualTo(expected);
    }

    private static long checksum(SnapshotWriter writer) throws IOException {
      try (writer;
          var out = new CheckedOutputStream(OutputStream.nullOutputStream(), new CRC32())) {
        writer.writeTo(out);
        return out.getChecksum().getValue();
      }
    }
  }
}
