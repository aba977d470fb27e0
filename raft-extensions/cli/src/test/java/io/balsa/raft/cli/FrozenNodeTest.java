package io.balsa.raft.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cli.output.ExitCode;
import io.balsa.raft.model.NodeId;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A frozen process accepts connections, but does not respond to their handshake. Each connection to
 * it costs the tool 9 s, so these tests count the connections.
 */
@Tag("slow")
@Timeout(120)
class FrozenNodeTest {
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final ByteArrayOutputStream output = new ByteArrayOutputStream();
  private final AtomicInteger connections = new AtomicInteger();
  private LocalCluster cluster;

  /** Stands in for n1, at an address that only the tool uses. */
  private ServerSocket frozen;

  @BeforeEach
  void freezeFirstNode(@TempDir Path directory) throws IOException {
    cluster = new LocalCluster(directory);
    cluster.stop("n1");
    frozen = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
    threads.submit(this::accept);
  }

  @AfterEach
  void stop() throws IOException {
    frozen.close();
    threads.shutdownNow();
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"status", "can-stop"})
  void queryWaitsOnce(String command) {
    assertThat(balsa(command)).as("%s", output).isEqualTo(ExitCode.NO);
    assertThat(connections).hasValue(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"members remove n1", "members remove n1 --group=default"})
  void changeWaitsOnce(String command) {
    assertThat(balsa(command)).as("%s", output).isEqualTo(ExitCode.OK);
    assertThat(connections).hasValue(1);
    assertThat(cluster.node("n2").status().configuration().member(new NodeId("n1"))).isNull();
  }

  @ParameterizedTest
  @ValueSource(strings = {"status --wait=60", "can-stop n1 --wait=60"})
  void waitNoticesThatTheNodeReturns(String command) throws Exception {
    Future<Integer> exitCode = threads.submit(() -> balsa(command));
    returnAfterSecondConnection();
    assertThat(exitCode.get()).as("%s", output).isEqualTo(ExitCode.OK);
  }

  @Test
  void watchNoticesThatTheNodeReturns() throws IOException {
    threads.submit(() -> balsa("status --watch --json"));
    returnAfterSecondConnection();
    await(() -> output.toString(UTF_8).contains("\"problems\":[]"));
  }

  /** Starts n1 only after the tool has tried the frozen address again. */
  private void returnAfterSecondConnection() throws IOException {
    await(() -> connections.get() > 1);
    cluster.start("n1");
  }

  /**
   * Leaves the first connection without a response, and closes later ones to save time. Ends with
   * an exception when the server socket closes.
   */
  private Void accept() throws IOException {
    Socket first = frozen.accept();
    connections.incrementAndGet();
    try (first) {
      while (true) {
        Socket later = frozen.accept();
        connections.incrementAndGet();
        later.close();
      }
    }
  }

  private int balsa(String command) {
    String nodes =
        " --nodes=127.0.0.1:%d,%s,%s"
            .formatted(frozen.getLocalPort(), cluster.address("n2"), cluster.address("n3"));
    PrintStream out = new PrintStream(output, true, UTF_8);
    return Balsa.run(out, out, (command + nodes).split(" "));
  }

  private static void await(BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      assertThat(Thread.interrupted()).as("the test has timed out").isFalse();
      LockSupport.parkNanos(20_000_000);
    }
  }
}
