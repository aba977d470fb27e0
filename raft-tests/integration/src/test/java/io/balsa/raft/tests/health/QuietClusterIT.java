package io.balsa.raft.tests.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftNode;
import io.balsa.raft.examples.demo.FreePorts;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.tests.support.TestCluster;
import io.balsa.raft.transport.netty.NettyTransport;
import io.balsa.raft.transport.netty.Tls;
import io.balsa.raft.transport.netty.certificates.Authority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A healthy cluster of three processes with TLS logs no warning. */
class QuietClusterIT {
  private static final List<String> IDS = List.of("n1", "n2", "n3");

  /** So long that even a busy machine is healthy. */
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(10);

  @TempDir Path directory;
  private final Map<String, Process> processes = new HashMap<>();
  private int firstPort;

  @AfterEach
  void kill() {
    processes.values().forEach(process -> process.destroyForcibly().onExit().join());
  }

  @Test
  void startAndRollingRestartLogNoWarning() throws Exception {
    firstPort = FreePorts.find(IDS.size()).get(0);
    Authority authority = new Authority("authority");
    Files.writeString(directory.resolve("ca.pem"), authority.certificate());
    for (String id : IDS) {
      authority.issue("raft://quiet/node/" + id).writeTo(directory, id);
      start(id);
    }
    for (String id : IDS) {
      awaitCommand(id);
    }
    for (String id : IDS) {
      processes.get(id).getOutputStream().close();
      assertThat(processes.get(id).waitFor()).isZero();
      start(id);
      awaitCommand(id);
    }
    for (String id : IDS) {
      assertThat(directory.resolve(id + ".log"))
          .content()
          .contains(" INFO ")
          .doesNotContain(" WARN ", " ERROR ");
    }
  }

  private void start(String id) throws IOException {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    ProcessBuilder builder =
        new ProcessBuilder(
            java,
            "-Dorg.slf4j.simpleLogger.defaultLogLevel=info",
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            getClass().getName(),
            directory.toString(),
            id,
            Integer.toString(firstPort));
    builder.redirectError(
        ProcessBuilder.Redirect.appendTo(directory.resolve(id + ".log").toFile()));
    processes.put(id, builder.start());
  }

  private void awaitCommand(String id) {
    assertThat(processes.get(id).inputReader().lines().anyMatch("executed"::equals)).isTrue();
  }

  /** Runs a node until the end of the standard input. */
  public static void main(String[] args) throws IOException {
    Path directory = Path.of(args[0]);
    String id = args[1];
    int firstPort = Integer.parseInt(args[2]);
    Tls tls =
        Tls.builder()
            .clusterName("quiet")
            .certificateChain(directory.resolve(id + ".pem"))
            .privateKey(directory.resolve(id + ".key"))
            .trustedAuthorities(directory.resolve("ca.pem"))
            .build();
    try (RaftNode<?> node =
        RaftNode.builder(id, new TestCluster.Counter())
            .members(IDS.stream().map(member -> member + "=" + address(member, firstPort)).toList())
            .storage(FileStorage.open(directory.resolve(id)))
            .transport(NettyTransport.bind(address(id, firstPort), tls))
            .electionTimeout(ELECTION_TIMEOUT)
            .start()) {
      node.read(counter -> 0).join();
      node.propose(TestCluster.bytes(1)).join();
      System.out.println("executed");
      System.in.readAllBytes();
    }
  }

  private static String address(String id, int firstPort) {
    return "127.0.0.1:" + (firstPort + IDS.indexOf(id));
  }
}
