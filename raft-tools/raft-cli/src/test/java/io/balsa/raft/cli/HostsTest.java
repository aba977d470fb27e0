package io.balsa.raft.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.storage.FileHostStorage;
import io.balsa.raft.transport.netty.NettyTransport;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands that cover all groups of three hosts. */
class HostsTest {
  @TempDir Path directory;
  private final List<RaftHost<?>> hosts = new ArrayList<>();
  private final List<String> members = new ArrayList<>();

  @BeforeEach
  void start() throws IOException {
    for (String id : List.of("h1", "h2", "h3")) {
      NettyTransport transport = NettyTransport.insecure("127.0.0.1:0");
      members.add(id + "=" + transport.address());
      hosts.add(
          RaftHost.builder(id, name -> new LocalCluster.Register())
              .storage(FileHostStorage.open(directory.resolve(id)))
              .transport(transport)
              .start());
    }
    startEverywhere("orders");
  }

  private void startEverywhere(String group) throws IOException {
    start(hosts.get(0), group, members);
  }

  private static RaftNode<?> start(RaftHost<?> host, String group, List<String> members)
      throws IOException {
    return host.createGroup(group, members);
  }

  @AfterEach
  void close() {
    hosts.forEach(RaftHost::close);
  }

  private String run(int exitCode, String command) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    PrintStream print = new PrintStream(out);
    String[] arguments = (command + " --nodes=" + String.join(",", members)).split(" ");
    assertThat(Balsa.run(print, print, arguments))
        .as(() -> out.toString(UTF_8))
        .isEqualTo(exitCode);
    return out.toString(UTF_8);
  }

  @Test
  void statusNamesOnlySomeGroupsWithAProblem() throws IOException {
    assertThat(run(ExitCode.OK, "status --wait=120"))
        .containsPattern("h2 +1 +[01] ")
        .contains("All groups work")
        .doesNotContain("orders");
    assertThatThrownBy(() -> start(hosts.get(1), "misspelled", members.subList(0, 1)))
        .isInstanceOf(IllegalArgumentException.class);
    for (int i = 0; i < 10; i++) {
      start(hosts.get(0), "bills-" + i, members);
    }
    assertThat(run(ExitCode.NO, "status"))
        .contains(
            "bills-0 on h1: cannot bootstrap",
            "more on h1",
            "misspelled on h2: the group did not start")
        .doesNotContain("bills-9");
    assertThat(run(ExitCode.NO, "status --json")).contains("\"groups\":11", "\"bills-9\":");
    assertThat(run(ExitCode.NOT_EXECUTED, "status --group=order")).contains("Check --group");
  }

  @Test
  void hostCanStopIfAllItsGroupsKeepAMajority() throws IOException {
    startEverywhere("bills");
    run(ExitCode.OK, "can-stop --wait=120");
    run(ExitCode.OK, "can-stop h2 --wait=120");
    start(hosts.get(1), "alone", members.subList(1, 2)).ready().join();
    run(ExitCode.NO, "can-stop h2");
    run(ExitCode.OK, "can-stop h1 --wait=120");
    run(ExitCode.USAGE, "can-stop h4");
    hosts.get(2).close();
    run(ExitCode.NO, "can-stop h1");
  }

  @Test
  void hostCannotStopIfAMemberWasNotAsked() {
    run(ExitCode.OK, "can-stop h1 --wait=120");
    members.remove(2);
    assertThat(run(ExitCode.NO, "can-stop h1")).contains("has 3 voters, but only 2");
    members.add(members.get(1).replace("h2=127.0.0.1", "localhost"));
    assertThat(run(ExitCode.NO, "can-stop h1")).as("h2 counts once").contains("only 2");
    assertThat(run(ExitCode.OK, "status --wait=120"))
        .contains("warning: h1: voters of 1 groups are on hosts that are not in --nodes");
  }

  /** For example, a group begins to move to h4. */
  @Test
  void hostCanStopWhateverNodesWithoutAVoteDo() throws IOException {
    assertThat(run(ExitCode.OK, "status --wait=120")).doesNotContain("warning");
    NettyTransport transport = NettyTransport.insecure("127.0.0.1:0");
    members.add("h4=" + transport.address());
    RaftHost<?> h4 =
        RaftHost.builder("h4", name -> new LocalCluster.Register())
            .storage(FileHostStorage.open(directory.resolve("h4")))
            .transport(transport)
            .start();
    hosts.add(h4);
    run(ExitCode.OK, "can-stop h1 --wait=30");
    run(ExitCode.OK, "members add " + members.get(3) + " --learner --group=orders");
    h4.close();
    run(ExitCode.OK, "can-stop h1 --wait=30");
    run(ExitCode.NO, "can-stop h4");
  }

  @Test
  void summaryNeedsAnOptionIfAGroupHasTheDefaultName() throws IOException {
    startEverywhere("default");
    assertThat(run(ExitCode.OK, "status --wait=120")).contains("COMMITTED");
    assertThat(run(ExitCode.OK, "status --wait=120 --group=(hosts)")).contains("All groups work");
    run(ExitCode.OK, "can-stop h2 --wait=120");
    start(hosts.get(1), "alone", members.subList(1, 2)).ready().join();
    run(ExitCode.NO, "can-stop h2");
  }
}
