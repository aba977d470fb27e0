package io.balsa.raft.tests.machines;

import static io.balsa.raft.tests.support.Rows.command;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CommandRejectedException;
import io.balsa.raft.NotExecutedException;
import io.balsa.raft.RaftGroup;
import io.balsa.raft.RaftNode;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.internal.support.BackgroundLogger;
import io.balsa.raft.status.NodeEvent;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.tests.support.Rows;
import io.balsa.raft.transport.netty.NettyTransport;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A bug in a query can be found in the log, which a client can neither flood nor forge. */
@Tag("slow")
class FailedQueryTest {
  private static final int QUERIES = 50;
  private static final String FORGERY = "\nforged\rforged\u2028forged" + "x".repeat(10_000);

  /** Runs in its own process, because the tests have no log. */
  static final class Orders extends Rows {
    @Override
    public byte[] query(byte[] query) {
      String text = new String(query, UTF_8);
      if (text.startsWith("local")) {
        throw localBug(text);
      } else if (text.startsWith("remote")) {
        throw new AssertionError(text, remoteBug(text));
      }
      throw new CommandRejectedException(text);
    }

    private static RuntimeException localBug(String text) {
      RuntimeException bug = new IllegalStateException(text);
      bug.addSuppressed(new IllegalStateException(text));
      return bug;
    }

    private static RuntimeException remoteBug(String text) {
      return new IllegalArgumentException(text);
    }

    public static void main(String[] args) throws Exception {
      NettyTransport transport = NettyTransport.insecure("127.0.0.1:0");
      String address = transport.address();
      try (RaftNode<Orders> node =
              RaftNode.builder("n1", new Orders())
                  .members("n1=" + address)
                  .storage(FileStorage.open(Path.of(args[0])))
                  .transport(transport)
                  .electionTimeout(Duration.ofSeconds(30))
                  .start();
          RaftClient client =
              RaftClient.builder(address).insecure().requestTimeout(Duration.ofMinutes(1)).open()) {
        node.ready().join();
        for (int i = 0; i < QUERIES; i++) {
          assertFails(node, "local" + i + FORGERY);
          assertFails(client, "remote" + i + FORGERY);
          assertFails(client, "invalid");
        }
        assertThat(node.events())
            .as("the outcome of a failed query is known")
            .noneMatch(event -> event.kind() == NodeEvent.Kind.NO_RESULT);
      }
      assertThat(BackgroundLogger.flush(60_000)).isTrue();
    }

    private static void assertFails(RaftGroup caller, String query) {
      assertThatThrownBy(caller.read(command(query))::join)
          .hasCauseInstanceOf(NotExecutedException.class);
    }
  }

  @Test
  void logHasOneStackTraceOfEachBug(@TempDir Path directory) throws Exception {
    Path file = directory.resolve("log.txt");
    Process node =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Dfile.encoding=UTF-8",
                "-Dstderr.encoding=UTF-8",
                "-cp",
                System.getProperty("java.class.path"),
                Orders.class.getName(),
                directory.resolve("n1").toString())
            .redirectErrorStream(true)
            .redirectOutput(file.toFile())
            .start();
    try {
      assertThat(node.waitFor(2, TimeUnit.MINUTES)).isTrue();
    } finally {
      node.destroyForcibly();
    }
    String log = Files.readString(file);
    assertThat(node.exitValue()).as(log).isZero();
    assertThat(log)
        .containsOnlyOnce("Orders.localBug(")
        .containsOnlyOnce("Orders.remoteBug(")
        .doesNotContain(CommandRejectedException.class.getName(), "x".repeat(1_000))
        .doesNotContainPattern("\\Rforged");
  }
}
