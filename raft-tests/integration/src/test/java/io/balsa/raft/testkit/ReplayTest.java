package io.balsa.raft.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.balsa.raft.StateMachine;
import io.balsa.raft.jackson.JsonCodec;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.opentest4j.TestAbortedException;

/** Edits the source of a service as its next release would, and replays the earlier releases. */
@Tag("slow")
class ReplayTest {
  /** Neither the results nor the digest show a note or a size, so only the state does. */
  private static final Release FIRST =
      new Release(
          "nothing",
          """
          import com.fasterxml.jackson.annotation.JsonProperty;
          import io.balsa.raft.*;
          import io.balsa.raft.jackson.JsonCodec;
          import java.io.*;
          import java.nio.file.Path;
          import java.util.*;
          import java.util.random.RandomGenerator;

          public class ShopTest extends io.balsa.raft.testkit.StateMachineContract<Shop> {
            final Path directory;
            public ShopTest(Path directory) { this.directory = directory; }
            protected Path recordings() { return directory; }
            protected Shop stateMachine() { return new Shop(); }
            protected Object state(Shop shop) { return Map.copyOf(shop.orders); }
            protected byte[] command(RandomGenerator random) {
              Size size = Size.values()[random.nextInt(2)];
              return Shop.CODEC.encode(new Buy(random.nextInt(30), size, "n" + random.nextInt(99)));
            }
            // test
          }

          enum Size { SMALL, LARGE }
          sealed interface Command {}
          record Buy(int id, Size size, String remark) implements Command {}
          record Expire(int id) implements Command {}
          record Receipt(int total) {}
          record Order(Size size, String note, long owner) {}
          record Image(Map<Integer, Order> orders) {}

          class Shop implements TypedStateMachine<Command, Receipt> {
            static final RequestCodec<Command, Receipt> CODEC = JsonCodec.of(Command.class, Receipt.class);
            Map<Integer, Order> orders = new TreeMap<>();
            // members
            public RequestCodec<Command, Receipt> codec() { return CODEC; }
            public Receipt execute(CommandContext context, Command command) {
              if (command instanceof Buy buy) {
                if (buy.id() == 0) throw new CommandRejectedException("sold out");
                orders.put(buy.id(), new Order(buy.size(), buy.remark(), context.session()));
                byte[] expire = CODEC.encode(new Expire(buy.id()));
                context.timers().schedule("t" + buy.id(), context.logTime().plusSeconds(30), expire);
              } else if (command instanceof Expire expire) {
                orders.remove(expire.id());
              }
              // execute
              return new Receipt(orders.size());
            }
            public void sessionsEnded(CommandContext context, List<Long> ended) {
              orders.values().removeIf(order -> ended.contains(order.owner()));
            }
            public long digest() { return orders.keySet().hashCode(); }
            public SnapshotWriter snapshot() { return JsonCodec.snapshot(new Image(new TreeMap<>(orders))); }
            public void restore(InputStream in) throws IOException {
              Image image = JsonCodec.restore(in, Image.class);
              orders = new TreeMap<>(image.orders());
              // restore
            }
          }
          """);

  private static final Release SECOND =
      FIRST.add("// test", "protected int version() { return 2; }");

  private static final Release OTHER_RESULT =
      SECOND.add("// execute", "if (context.version() >= 2) return new Receipt(-1);");

  private static final Release NEW_MAP =
      SECOND
          .edit("Order> orders) {}", "Order> orders, Map<Long, Long> visits) {}")
          .edit("new TreeMap<>(orders)", "new TreeMap<>(orders), new TreeMap<>(visits)")
          .add("// members", "Map<Long, Long> visits = new TreeMap<>();")
          .add("// execute", "if (context.version() >= 2) visits.merge(0L, 1L, Long::sum);");

  private static final Release NEW_FIELD =
      SECOND
          .edit("String remark", "String remark, String phone")
          .edit("nextInt(99)", "nextInt(99), \"555\"")
          .edit("String note", "String note, String phone")
          .edit("buy.remark()", "buy.remark(), buy.phone()");

  private record Release(String change, String source) {
    Release edit(String before, String after) {
      assertThat(source).contains(before);
      return new Release(change, source.replace(before, after));
    }

    Release add(String place, String code) {
      return edit(place, code + place);
    }

    Release as(String name) {
      return new Release(name, source);
    }

    @Override
    public String toString() {
      return change;
    }
  }

  private final List<URLClassLoader> loaders = new ArrayList<>();
  @TempDir Path builds;
  @TempDir Path recordings;

  @AfterEach
  void closeLoaders() throws IOException {
    for (URLClassLoader loader : loaders) {
      loader.close();
    }
  }

  private StateMachineContract<?> build(Release release) throws Exception {
    Path classes = Files.createTempDirectory(builds, "release");
    Path source = Files.writeString(classes.resolve("ShopTest.java"), release.source);
    List<String> jars = new ArrayList<>();
    for (Class<?> type :
        List.of(
            StateMachine.class, StateMachineContract.class, JsonCodec.class, JsonProperty.class)) {
      jars.add(
          Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI()).toString());
    }
    String[] arguments = {
      "-proc:none", "-cp", String.join(File.pathSeparator, jars), source.toString()
    };
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments)).isZero();
    var loader =
        new URLClassLoader(new URL[] {classes.toUri().toURL()}, getClass().getClassLoader());
    loaders.add(loader);
    return (StateMachineContract<?>)
        loader.loadClass("ShopTest").getConstructor(Path.class).newInstance(recordings);
  }

  private Path record(Release release, String name) throws Exception {
    build(release).replayAndRecord(name);
    return recordings.resolve(name + ".recording");
  }

  private void assertFails(Release release, String... report) throws Exception {
    assertThatThrownBy(build(release)::behavesLikeRecordedReleases)
        .isInstanceOf(AssertionError.class)
        .hasMessageContainingAll(report);
  }

  static Stream<Release> harmfulChanges() {
    return Stream.of(
        FIRST.as("renames a field of the state").edit("note", "comment"),
        FIRST.as("renames a field of a command").edit("remark", "comment"),
        FIRST.as("renames a field of a result").edit("total", "sum"),
        FIRST.as("renames a command").edit("Buy", "Purchase"),
        FIRST.as("renames the command of a timer").edit("Expire", "Timeout"),
        FIRST.as("renames an enum constant").edit("LARGE", "BIG"),
        FIRST
            .as("has a stricter constructor")
            .edit(
                "remark) implements Command {",
                "remark) implements Command { Buy { Objects.checkIndex(id, 25); }"),
        FIRST.as("executes a rejected command").edit("buy.id() == 0", "false"),
        FIRST.as("has another result").edit("orders.size()", "-1"),
        FIRST.as("has another digest").edit("hashCode()", "size()"),
        FIRST.as("moves a timer").edit("plusSeconds(30)", "plusMillis(30_001)"),
        FIRST.as("ignores ended sessions").edit("ended.contains(order.owner())", "false"),
        NEW_MAP
            .as("copies a new map that is null")
            .add("// restore", "visits = new TreeMap<>(image.visits());"),
        NEW_MAP.as("keeps a new map that is null").add("// restore", "visits = image.visits();"));
  }

  @ParameterizedTest
  @MethodSource("harmfulChanges")
  void harmfulChangeFails(Release next) throws Exception {
    assertFails(next, record(FIRST, "1").toString(), "at index", "@JsonProperty");
  }

  static Stream<Release> safeChanges() {
    return Stream.of(
        FIRST,
        FIRST
            .as("keeps the stored names")
            .edit("String note", "@JsonProperty(\"note\") String comment")
            .edit("String remark", "@JsonProperty(\"remark\") String comment")
            .edit("remark()", "comment()")
            .edit("LARGE", "@JsonProperty(\"LARGE\") BIG"),
        NEW_FIELD
            .as("adds a field behind a version")
            .edit("buy.phone()", "context.version() >= 2 ? buy.phone() : null"),
        SECOND
            .as("adds a timer behind a version")
            .add(
                "// execute",
                """
                if (context.version() >= 2) context.timers().schedule(
                    "sweep", context.logTime().plusSeconds(5), CODEC.encode(new Expire(1)));\
                """),
        OTHER_RESULT.as("changes a result behind a version"),
        NEW_MAP
            .as("adds a map behind a version")
            .add(
                "// restore",
                "visits = new TreeMap<>(Objects.requireNonNullElse(image.visits(), Map.of()));"),
        SECOND
            .as("adds fields to a result and a timer behind a version")
            .edit("int total", "int total, boolean isNew")
            .edit("orders.size()", "orders.size(), context.version() >= 2")
            .edit("Expire(int id", "Expire(int id, String reason")
            .edit("Expire(buy.id()", "Expire(buy.id(), context.version() >= 2 ? \"old\" : null"),
        SECOND
            .as("adds a command behind a version")
            .add("record Expire", "record Clear() implements Command {}")
            .add(
                "// execute",
                "if (command instanceof Clear && context.version() < 2) throw new Error();")
            .add(
                "// test",
                """
                protected byte[] command(RandomGenerator random, int version) {
                  return version >= 2 ? Shop.CODEC.encode(new Clear()) : command(random);
                }\
                """),
        FIRST.as("changes the generator").edit("nextInt(30)", "nextInt(7)"),
        FIRST.as("rewords a rejection").edit("sold out", "unavailable"),
        FIRST
            .as("reorders the snapshot")
            .edit("new TreeMap<>(orders)", "new TreeMap<>(orders).descendingMap()"));
  }

  @ParameterizedTest
  @MethodSource("safeChanges")
  void safeChangePasses(Release next) throws Exception {
    StateMachineContract<?> running = build(FIRST);
    running.replayAndRecord("1");
    record(next, "2");
    running.replayNextRelease("2.recording");
  }

  static Stream<Release> changesThatBreakAMixedCluster() {
    return Stream.of(
        NEW_FIELD.as("stores a new field without a version"),
        NEW_FIELD.as("does not raise its version").edit("return 2;", "return 1;"),
        NEW_FIELD
            .as("has a default for a new field")
            .edit("long owner) {", "long owner) { Order { phone = \"none\"; }"),
        SECOND
            .as("sends a new command without a version")
            .add("record Expire", "record Clear() implements Command {}")
            .add("new Buy(", "random.nextBoolean() ? new Clear() : "),
        SECOND
            .as("sends a new enum constant without a version")
            .edit("LARGE", "LARGE, HUGE")
            .edit("nextInt(2)", "nextInt(3)"));
  }

  @ParameterizedTest
  @MethodSource("changesThatBreakAMixedCluster")
  void onlyTheRunningReleaseFails(Release next) throws Exception {
    StateMachineContract<?> running = build(FIRST);
    running.replayAndRecord("1");
    String file = record(next, "2").toString();
    assertThatThrownBy(() -> running.replayNextRelease(file))
        .isInstanceOf(AssertionError.class)
        .hasMessageContainingAll(file, "at index");
  }

  @Test
  void nextReleaseMustSupportTheRunningVersion() throws Exception {
    record(SECOND.add("// test", "protected int oldestVersion() { return 2; }"), "3");
    build(SECOND).replayNextRelease("3.recording");
    assertThatThrownBy(() -> build(FIRST).replayNextRelease("3.recording"))
        .hasMessageContaining("oldestVersion()");
  }

  @Test
  void mistypedPathOfTheNextReleaseFails() throws Exception {
    StateMachineContract<?> running = build(FIRST);
    running.replayAndRecord("1");
    for (String path : List.of("2.recording", recordings.toString())) {
      System.setProperty("balsa.next", path);
      try {
        assertThatThrownBy(running::behavesLikeRecordedReleases)
            .isInstanceOf(AssertionError.class)
            .hasMessageContainingAll(path, "balsa.next");
      } finally {
        System.clearProperty("balsa.next");
      }
    }
  }

  @Test
  void missingDigestIsNotCompared() throws Exception {
    record(FIRST, "1");
    record(FIRST.edit("orders.keySet().hashCode()", "NO_DIGEST"), "2");
    build(FIRST).behavesLikeRecordedReleases();
  }

  @Test
  void failureShowsTheCommandAndItsRejection() throws Exception {
    record(FIRST, "1");
    assertFails(
        FIRST.edit("buy.id() == 0", "buy.id() <= 1"), "Buy {\"id\":1,", "Receipt {", "sold out");
  }

  @Test
  void rulesCoverTheCommandsOfALaterVersion() throws Exception {
    Release forgetful =
        SECOND
            .add("// members", "int count;")
            .add("record Expire", "record Count() implements Command {}")
            .add(
                "// execute",
                "if (command instanceof Count && context.version() == 2) return new Receipt(++count);")
            .add(
                "// test",
                """
                protected byte[] command(RandomGenerator random, int version) {
                  return version >= 2 ? Shop.CODEC.encode(new Count()) : command(random);
                }\
                """);
    assertThatThrownBy(build(forgetful)::restoredReplicaBehavesLikeOneThatNeverStopped)
        .isInstanceOf(AssertionError.class);
    assertThatThrownBy(
            build(forgetful.edit("int count", "static int count"))
                ::equalCommandsGiveEqualResponsesAndStates)
        .isInstanceOf(AssertionError.class);
  }

  @Test
  void thirdReleaseDropsTheFirstVersion() throws Exception {
    Path first = record(FIRST, "1");
    Path second = record(OTHER_RESULT, "2");
    assertFails(FIRST, second.toString(), "version()");
    Release withoutBranch = SECOND.edit("orders.size()", "-1");
    Release third = withoutBranch.add("// test", "protected int oldestVersion() { return 2; }");
    assertFails(third, first.toString(), "oldestVersion()");

    Files.delete(first);
    assertFails(withoutBranch, second.toString());
    assertFails(third.edit("remark", "comment"), second.toString());
    record(third, "3");
  }

  @Test
  void coversTheEffectOfALateTimer() throws Exception {
    Release late = FIRST.edit("plusSeconds(30)", "plusDays(30)");
    Path file = record(late, "1");
    assertFails(late.edit("orders.remove(expire.id())", "orders.clear()"), file.toString());
  }

  @Test
  void valuesOutliveTheirVersion() throws Exception {
    Release second = SECOND.edit("buy.remark()", "context.version() < 2 ? null : buy.remark()");
    Path file = record(second, "2");
    assertFails(
        SECOND
            .add("// test", "protected int oldestVersion() { return 2; }")
            .edit("long owner) {", "long owner) { Order { Objects.requireNonNull(note); }"),
        file.toString());
  }

  @Test
  void replaysAStateOnDisk() throws Exception {
    Release onDisk =
        FIRST
            .add("context.timers()", "// ")
            .edit("Order> orders) {}", "Order> orders, long index) {}")
            .edit("new TreeMap<>(orders)", "new TreeMap<>(orders), index")
            .edit("Map.copyOf(shop.orders)", "List.of(Map.copyOf(shop.orders), shop.index)")
            .add("// restore", "index = image.index();")
            .add(
                "// members",
                """
                long index;
                public long appliedIndex() { return index; }
                public void batchApplied(long last) { index = last; }\
                """);
    Path file = record(onDisk, "1");
    build(onDisk).behavesLikeRecordedReleases();
    assertFails(onDisk.edit("remark", "comment"), file.toString());
  }

  @Test
  void isSkippedWithoutARecordingAndWritesNothing() throws Exception {
    assertThatThrownBy(build(FIRST)::behavesLikeRecordedReleases)
        .isInstanceOf(TestAbortedException.class)
        .hasMessageContaining("-Dbalsa.record");
    assertThat(recordings).isEmptyDirectory();
  }

  @Test
  void neverReplacesARecording() throws Exception {
    Path file = record(FIRST, "1");
    byte[] bytes = Files.readAllBytes(file);
    assertThatThrownBy(() -> record(SECOND, "1")).hasMessageContaining(file.toString());
    assertThat(file).hasBinaryContent(bytes);
  }

  @Test
  void recordsNoReleaseThatFailsOrHidesItsState() throws Exception {
    for (Release wrong :
        List.of(
            FIRST.add("// restore", "orders.clear();"),
            FIRST.edit("Map.copyOf(shop.orders)", "null"))) {
      StateMachineContract<?> contract = build(wrong);
      assertThatThrownBy(() -> contract.replayAndRecord("1")).isInstanceOf(AssertionError.class);
    }
    assertThat(recordings).isEmptyDirectory();
  }

  @Test
  void corruptOrLaterRecordingFails() throws Exception {
    Path file = record(FIRST, "1");
    byte[] bytes = Files.readAllBytes(file);
    byte[] flipped = bytes.clone();
    flipped[bytes.length / 2] ^= 1;
    for (byte[] corrupt : List.of(new byte[0], flipped, Arrays.copyOf(bytes, bytes.length - 1))) {
      Files.write(file, corrupt);
      assertFails(FIRST, file.toString(), "corrupt");
    }
    try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(file))) {
      out.write(new byte[] {0, 0, 0, 2});
    }
    assertFails(FIRST, file.toString(), "format 2");
  }
}
