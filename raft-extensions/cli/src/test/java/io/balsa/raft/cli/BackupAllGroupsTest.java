package io.balsa.raft.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.NotExecutedException;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.cli.LocalCluster.Register;
import io.balsa.raft.cli.output.ExitCode;
import io.balsa.raft.storage.Backup;
import io.balsa.raft.storage.FileHostStorage;
import io.balsa.raft.transport.netty.NettyTransport;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One command saves all groups of some hosts, and one restores them. */
@Tag("slow")
class BackupAllGroupsTest {
  private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(500);
  private static final List<String> GROUPS = List.of("Orders", "default", "orders");

  @TempDir Path directory;
  private final List<RaftHost<Register>> hosts = new ArrayList<>();

  @AfterEach
  void close() {
    hosts.forEach(RaftHost::close);
    hosts.clear();
  }

  private static List<NettyTransport> transports(int count) throws IOException {
    List<NettyTransport> transports = new ArrayList<>();
    while (transports.size() < count) {
      transports.add(NettyTransport.insecure("127.0.0.1:0"));
    }
    return transports;
  }

  private static List<String> members(List<NettyTransport> transports) {
    return transports.stream().map(t -> "h" + transports.indexOf(t) + "=" + t.address()).toList();
  }

  /** Starts the hosts h0, h1 and so on, and returns them as members. */
  private List<String> start(String disks, List<NettyTransport> transports) throws IOException {
    for (NettyTransport transport : transports) {
      String id = "h" + hosts.size();
      hosts.add(
          RaftHost.builder(id, name -> new Register())
              .storage(FileHostStorage.open(directory.resolve(disks).resolve(id)))
              .transport(transport)
              .electionTimeout(ELECTION_TIMEOUT)
              .start());
    }
    return members(transports);
  }

  /** Creates a group whose state is its name. */
  private void create(int host, String group, List<String> members) throws IOException {
    RaftNode<Register> node = hosts.get(host).createGroup(group, members);
    node.ready().join();
    node.proposeAtMostOnce(group.getBytes(UTF_8)).join();
  }

  private static String balsa(int exitCode, Object... args) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    PrintStream print = new PrintStream(out);
    int code = Balsa.run(print, print, Stream.of(args).map(String::valueOf).toArray(String[]::new));
    assertThat(code).as(() -> out.toString(UTF_8)).isEqualTo(exitCode);
    return out.toString(UTF_8);
  }

  private static String nodes(List<String> members) {
    return "--nodes=" + String.join(",", members);
  }

  private RaftNode<Register> awaitVoter(RaftHost<Register> host, String group)
      throws InterruptedException {
    RaftNode<Register> node = host.group(group);
    while (node == null
        || !node.status().ready().ok()
        || !node.status().configuration().isVoter(host.id())) {
      Thread.sleep(10);
      node = host.group(group);
    }
    return node;
  }

  @Test
  void allGroupsHaveTheirDataOnThreeHostsAfterTheLossOfAllDisks() throws Exception {
    List<String> members = start("lost", transports(3));
    for (String group : GROUPS) {
      create(0, group, members);
    }
    Path backup = directory.resolve("backup");
    assertThat(balsa(ExitCode.OK, "backup", backup, nodes(members))).contains(GROUPS);
    close();

    List<NettyTransport> transports = transports(3);
    Object[] restore = {
      "restore",
      backup,
      "--data=" + directory.resolve("new/h2"),
      "--node=h2",
      "--address=" + transports.get(2).address(),
      "--members=" + String.join(",", members(transports))
    };
    balsa(ExitCode.OK, restore);
    balsa(ExitCode.OK, restore); // as after an interruption
    assertThat(balsa(ExitCode.OK, "log", "snapshot", directory.resolve("new/h2"))).contains(GROUPS);
    // The empty hosts start first, and each creates the groups that a fixed rule gives it.
    start("new", transports.subList(0, 2));
    for (int i = 0; i < 2; i++) {
      hosts.get(i).createGroup(GROUPS.get(i), members(transports));
    }
    RaftNode<Register> empty = hosts.get(0).group(GROUPS.get(0));
    assertThatThrownBy(
            empty.withTimeout(ELECTION_TIMEOUT.multipliedBy(3)).propose(new byte[1])::join)
        .hasCauseInstanceOf(NotExecutedException.class);
    start("new", transports.subList(2, 3));
    hosts.get(2).createGroup(GROUPS.get(2), members(transports));
    for (RaftHost<Register> host : hosts) {
      for (String group : GROUPS) {
        RaftNode<Register> node = awaitVoter(host, group);
        assertThat(node.read(Register::value).join()).asString(UTF_8).isEqualTo(group);
      }
    }
  }

  @Test
  void savesTheOtherGroupsIfTwoClustersHaveOneName() throws IOException {
    List<String> members = start("data", transports(2));
    create(0, "twice", members.subList(0, 1));
    create(1, "twice", members.subList(1, 2));
    create(1, "users", members.subList(1, 2));
    Path backup = directory.resolve("backup");
    assertThat(balsa(ExitCode.NO, "backup", backup, nodes(members))).contains("twice");
    assertThat(balsa(ExitCode.NO, "restore", backup)).contains("users", "twice");
    balsa(ExitCode.OK, "restore", backup, "--group=users");
    balsa(ExitCode.NOT_EXECUTED, "restore", backup, "--group=twice");
  }

  @Test
  void noGroupIsLeftOutSilently() throws IOException {
    List<String> members = start("data", transports(1));
    create(0, "default", members);
    create(0, "orders", members);
    assertThat(balsa(ExitCode.USAGE, "backup", "-", nodes(members))).contains("orders");
    balsa(ExitCode.NO, "backup", directory.resolve("partial"), nodes(members) + ",127.0.0.1:1");

    Path file = directory.resolve("one");
    balsa(ExitCode.NOT_EXECUTED, "backup", file, nodes(members), "--group=order");
    balsa(ExitCode.OK, "backup", file, nodes(members), "--group=default");
    assertThat(Backup.read(file).group()).isEqualTo("default");
    balsa(ExitCode.NOT_EXECUTED, "restore", file, "--group=orders");

    Path backup = directory.resolve("all");
    balsa(ExitCode.OK, "backup", backup, nodes(members));
    for (String name : List.of("1-default.backup", "2-orders.backup", "index.json")) {
      Path away = Files.move(backup.resolve(name), directory.resolve(name));
      balsa(ExitCode.NOT_EXECUTED, "restore", backup);
      Files.move(away, backup.resolve(name));
    }
    balsa(ExitCode.OK, "restore", backup);
  }
}
