package io.balsa.raft.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.balsa.raft.cli.output.ExitCode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BalsaTest {
  private static final long LIMIT = TimeUnit.MINUTES.toNanos(2);

  @TempDir static Path directory;
  private static LocalCluster cluster;

  private record Result(int exitCode, String out, String err) {}

  @BeforeAll
  static void start() throws IOException {
    cluster = new LocalCluster(directory);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static Result balsa(String... args) {
    List<String> all = new ArrayList<>(List.of(args));
    if (!all.contains("--nodes")) {
      all.add("--nodes=" + cluster.address("n1") + "," + cluster.address("n2"));
    }
    return run(all.toArray(String[]::new));
  }

  private static Result run(String... args) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    int code = Balsa.run(new PrintStream(out), new PrintStream(err), args);
    return new Result(code, out.toString(UTF_8), err.toString(UTF_8));
  }

  /** Repeats a command that only reads, until it has this exit code. */
  private static Result await(int exitCode, String... args) {
    return await(result -> result.exitCode == exitCode, args);
  }

  private static Result await(Predicate<Result> isExpected, String... args) {
    long end = System.nanoTime() + LIMIT;
    Result result = balsa(args);
    while (!isExpected.test(result)) {
      assertThat(System.nanoTime()).as("%s", result).isLessThan(end);
      LockSupport.parkNanos(20_000_000);
      result = balsa(args);
    }
    return result;
  }

  @Test
  void showsHealthyCluster() {
    Result status = await(ExitCode.OK, "status");
    assertThat(status.out)
        .contains("n1", "n2", "n3", "leader", cluster.address("n3"))
        .contains("survives the loss of 1 of its 3 voters");
    JsonObject json = JsonParser.parseString(balsa("status", "--json").out).getAsJsonObject();
    assertThat(json.get("nodes").getAsJsonArray()).hasSize(3);
    assertThat(json.get("leader").getAsString()).startsWith("n");
  }

  @Test
  @Tag("slow")
  void lostMajorityLeadsToItsRunbook(@TempDir Path data) throws IOException {
    try (LocalCluster other = new LocalCluster(data)) {
      String nodes = other.address("n1");
      await(ExitCode.OK, "status", "--nodes", nodes);
      other.stop("n2");
      other.stop("n3");
      for (String id : List.of("n2", "n3")) {
        Files.move(data.resolve(id), data.resolve("lost-" + id));
        other.start(id);
      }
      Result status =
          await(
              result ->
                  result.out.contains("n1 has no connection to n2, although both run: it has lost")
                      && result.out.contains("n2 has no connection to n1"),
              "status",
              "--nodes",
              nodes);
      assertThat(status.exitCode).isEqualTo(ExitCode.NO);
      assertThat(status.out).contains("Majority lost").doesNotContain("network");
    }
  }

  @Test
  void namesStoppedNodeAndProtectsTheOthers() throws IOException {
    assertThat(await(ExitCode.OK, "can-stop", "n1", "--wait=60").out).startsWith("yes");
    assertThat(balsa("can-stop", "--json").out).contains("\"node\":\"n1\"");
    cluster.stop("n3");
    try {
      Result status = await(ExitCode.NO, "status");
      while (!status.out.contains("the cluster works")) { // n3 may have been the leader
        assertThat(Thread.interrupted()).as("timed out with %s", status.out).isFalse();
        status = await(ExitCode.NO, "status");
      }
      assertThat(status.out).contains("n3 does not respond", "does not survive the loss");
      assertThat(await(ExitCode.NO, "can-stop", "n2").out).contains("n3");
      await(ExitCode.OK, "leader", "transfer", "n1");
      await(ExitCode.OK, "leader", "transfer", "n2"); // the new leader has never heard n3
      assertThat(balsa("status", "--json").out)
          .containsPattern("\"id\":\"n3\".*\"behind\":null,\"behindBytes\":null");
    } finally {
      cluster.start("n3");
    }
    assertThat(await(ExitCode.OK, "can-stop", "n2", "--wait=60").out).startsWith("yes");
  }

  @Test
  void changesMembersAndLeader() throws IOException {
    cluster.start("n4");
    String n4 = "n4=" + cluster.address("n4");
    assertThat(balsa("members", "add", n4, "--learner").exitCode).isEqualTo(ExitCode.OK);
    assertThat(balsa("members").out).containsPattern("n4 +learner");
    assertThat(balsa("members", "add", n4).exitCode).isEqualTo(ExitCode.OK);
    assertThat(balsa("members", "priority", "n4", "1").out).containsPattern("n4 +voter +1 ");
    assertThat(balsa("leader", "transfer", "n2").out).startsWith("n2 leads in term");
    Result removed = balsa("members", "remove", "n4");
    assertThat(removed.exitCode).as("%s", removed).isEqualTo(ExitCode.OK);
    assertThat(removed.out).doesNotContain("n4");
    cluster.stop("n4");
    assertThat(await(ExitCode.OK, "leader").out).contains("leads in term");
  }

  @Test
  void clusterWithoutLocksGetsNoRevocation() {
    Result result = balsa("locks", "revoke", "lock/a", "1");
    assertThat(result.exitCode).as("%s", result).isEqualTo(ExitCode.NOT_EXECUTED);
    assertThat(cluster.node("n1").read(state -> ((LocalCluster.Register) state).value()).join())
        .hasSizeLessThan(Long.BYTES);
  }

  /** Otherwise, the command would change the default group, perhaps of another cluster. */
  @Test
  void refusesOptionsBeforeTheSubcommand() {
    Result result = balsa("members", "--group", "shop", "priority", "n3", "0");
    assertThat(result.exitCode).isEqualTo(ExitCode.USAGE);
    assertThat(result.err).contains("--group", "after priority");
  }

  @Test
  void changesNothingIfTheAddressesBelongToTwoClusters(@TempDir Path other) throws IOException {
    try (LocalCluster second = new LocalCluster(other)) {
      await(ExitCode.OK, "leader");
      String both = second.address("n1") + "," + cluster.address("n2");
      Result result = balsa("members", "priority", "n3", "7", "--nodes", both);
      assertThat(result.exitCode).as("%s", result).isEqualTo(ExitCode.USAGE);
      assertThat(second.node("n1").status().configuration().members())
          .allMatch(member -> member.priority() == 0);
    }
  }

  @Test
  void namesANodeWhoseDigestDiffers(@TempDir Path other) throws IOException {
    try (LocalCluster second = new LocalCluster(other)) {
      second.node("n3").ready().join();
      second.stop("n3");
      second.start(
          "n3",
          new LocalCluster.Register() {
            @Override
            public long digest() {
              return super.digest() + 1;
            }
          });
      second.node("n1").withTimeout(Duration.ofNanos(LIMIT)).propose(new byte[1]).join();
      String nodes = second.address("n1");
      Result status = await(result -> result.out.contains("DIVERGED"), "status", "--nodes", nodes);
      assertThat(status.exitCode).isEqualTo(ExitCode.NO);
      assertThat(status.out).containsPattern("n3.*A node has diverged");
      Result stop =
          await(result -> result.out.contains("diverged"), "can-stop", "n2", "--nodes", nodes);
      assertThat(stop.exitCode).isEqualTo(ExitCode.NO);
      assertThat(stop.out).contains("n3");
    }
  }

  @Test
  void takesSnapshots() {
    Result snapshot = await(ExitCode.OK, "snapshot");
    assertThat(snapshot.out.lines()).hasSize(3).allMatch(line -> line.contains("up to index"));
  }

  @Test
  void badInputNamesTheMistake() {
    Result unreachable = balsa("status", "--nodes", "127.0.0.1:1");
    assertThat(unreachable.exitCode).isEqualTo(ExitCode.NOT_EXECUTED);
    assertThat(unreachable.err).contains("127.0.0.1:1");
    Result group = balsa("status", "--group", "shop");
    assertThat(group.exitCode).isEqualTo(ExitCode.NOT_EXECUTED);
    assertThat(group.err).contains("shop");
    Result stranger = balsa("can-stop", "n9");
    assertThat(stranger.exitCode).isEqualTo(ExitCode.USAGE);
    assertThat(stranger.err).contains("n9 is not a member");
    Result unknown = balsa("members", "remove", "n9");
    assertThat(unknown.exitCode).isEqualTo(ExitCode.USAGE);
    assertThat(unknown.err).contains("n9");
    Result incomplete = balsa("members", "add", "n9");
    assertThat(incomplete.exitCode).isEqualTo(ExitCode.USAGE);
    assertThat(incomplete.err).contains("n9", "id=host:port");
    Result successor = balsa("leader", "transfer", "n9");
    assertThat(successor.exitCode).isEqualTo(ExitCode.USAGE);
    assertThat(successor.err).contains("n9");
    Result term = balsa("explain", "--term=9999");
    assertThat(term.exitCode).isEqualTo(ExitCode.USAGE);
    assertThat(term.err).contains("no leader in term 9999");
    Result address = balsa("ui", "--nodes", "host1");
    assertThat(address.exitCode).isEqualTo(ExitCode.USAGE);
    assertThat(address.err).contains("host1");
    assertThat(run("restart").exitCode).isEqualTo(ExitCode.USAGE);
  }
}
