package io.balsa.raft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftNode;
import io.balsa.raft.cli.LocalCluster.Register;
import io.balsa.raft.cli.output.ExitCode;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.transport.netty.NettyTransport;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** All voters are lost, and a learner takes over by the runbook "Majority lost". */
@Tag("slow")
class SecondSiteTest {
  private static final List<String> VOTERS = List.of("n1", "n2", "n3");
  private static final byte[] VALUE = {42};

  @TempDir Path directory;
  private final Map<String, NettyTransport> transports = new TreeMap<>();
  private final Map<String, RaftNode<Register>> nodes = new TreeMap<>();

  @AfterEach
  void stopAll() {
    nodes.values().forEach(RaftNode::close);
  }

  private void listen() throws IOException {
    for (String id : List.of("n1", "n2", "n3", "n4")) {
      transports.put(id, NettyTransport.insecure("127.0.0.1:0"));
    }
  }

  private String address(String id) {
    return transports.get(id).address();
  }

  private String member(String id) {
    return id + "=" + address(id);
  }

  private RaftNode<Register> start(String id, String disk, boolean joins) throws IOException {
    RaftNode.Builder<Register> node =
        RaftNode.builder(id, new Register())
            .storage(FileStorage.open(directory.resolve(disk).resolve(id)))
            .transport(transports.get(id))
            .bootstrapUntil(joins ? LocalDate.EPOCH : LocalDate.MAX);
    if (joins) {
      node.joinExistingCluster(address(id));
    } else {
      node.members(VOTERS.stream().map(this::member).toList());
    }
    nodes.put(id, node.start());
    return nodes.get(id);
  }

  private static String balsa(String... args) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    PrintStream print = new PrintStream(out);
    assertThat(Balsa.run(print, print, args)).as(out::toString).isEqualTo(ExitCode.OK);
    return out.toString();
  }

  @Test
  void formerVotersJoinTheRecoveredCluster() throws IOException {
    listen();
    for (String id : VOTERS) {
      start(id, "old", false);
    }
    RaftNode<Register> learner = start("n4", "old", true);
    nodes.get("n1").ready().join();
    nodes.get("n1").propose(VALUE).join();
    balsa("members", "add", member("n4"), "--learner", "--nodes=" + address("n1"));
    learner.ready().join();
    learner.readBarrier().join();
    stopAll();

    listen();
    String advice =
        balsa(
            "recover",
            "--take=" + directory.resolve("old/n4"),
            "--address=" + address("n4"),
            "--accept-data-loss");
    assertThat(advice).contains("members(...)", "balsa.members");
    start("n4", "old", true).ready().join();
    for (String id : VOTERS) {
      start(id, "new", true);
    }
    for (String id : VOTERS) {
      balsa("members", "add", member(id), "--nodes=" + address("n4"));
      assertThat(nodes.get(id).read(Register::value).join()).isEqualTo(VALUE);
    }
  }
}
