package io.balsa.raft.examples.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.examples.common.ExitCode;
import io.balsa.raft.examples.counter.CounterNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A node that cannot start prints the reason in one line. */
class NodeErrorsIT {
  private static final List<String> NO_ARGUMENTS = List.of();

  @TempDir private Path directory;
  private NodeProcess.Config config;
  private NodeProcess node;

  @BeforeEach
  void configure() throws IOException {
    node = TestClusters.configure(directory).nodes().get(0);
    config = node.config();
  }

  @AfterEach
  void stop() {
    node.close();
  }

  @Test
  void rejectsDirectoryOfAnotherNode() throws Exception {
    start(node);
    node.close();
    node = new NodeProcess(CounterNode.class, configOf("n2"), NO_ARGUMENTS);
    assertStartFails(ExitCode.STORAGE, "n1", "n2");
  }

  @Test
  void rejectsDirectoryInUse() throws Exception {
    start(node);
    NodeProcess first = node;
    try {
      node = new NodeProcess(CounterNode.class, sameDirectoryOtherPorts(), NO_ARGUMENTS);
      assertStartFails(ExitCode.STORAGE, "another process");
    } finally {
      first.close(); // ends the input of the process
    }
    assertThat(first.awaitExit()).as("exit code").isEqualTo(ExitCode.OK);
  }

  @Test
  void reportsHttpPortInUse() throws Exception {
    try (ServerSocket taken = take(config.httpPort())) {
      assertStartFails(ExitCode.BIND_FAILED, Integer.toString(taken.getLocalPort()));
    }
  }

  @Test
  void reportsRaftPortInUse() throws Exception {
    String address = config.members().get(0);
    int port = Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    try (ServerSocket taken = take(port)) {
      assertStartFails(ExitCode.BIND_FAILED, Integer.toString(taken.getLocalPort()));
    }
  }

  @Test
  void reportsAddressOfAnotherMachine() {
    List<String> members = List.of("n1=[fe80::1%nowhere]:7001");
    node = new NodeProcess(CounterNode.class, configOf("n1", members), NO_ARGUMENTS);
    assertStartFails(ExitCode.BIND_FAILED, "[fe80::1%nowhere]:7001");
  }

  @Test
  void rejectsUnknownId() {
    node = new NodeProcess(CounterNode.class, configOf("n9"), NO_ARGUMENTS);
    assertStartFails(ExitCode.USAGE, "n9", "n1=127.0.0.1:");
    assertThat(Files.exists(config.dataDirectory())).isFalse();
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void shutsDownOnSigterm() throws Exception {
    start(node);
    node.signal("TERM");
    assertThat(node.awaitExit()).as("exit code").isEqualTo(128 + 15);
    assertThat(config.logFile()).content().doesNotContain("Exception");
    start(node);
  }

  @Test
  void startsAlthoughVirtualMachinePrintsFirst() throws Exception {
    node = new NodeProcess(CounterNode.class, config, NO_ARGUMENTS, List.of("-Xlog:gc"));
    start(node);
    assertThat(node.isAlive()).isTrue();
  }

  private static void start(NodeProcess node) throws Exception {
    node.start();
    node.awaitReady();
  }

  private void assertStartFails(int code, String... facts) {
    ThrowingCallable starting = () -> start(node);
    assertThatThrownBy(starting)
        .isInstanceOfSatisfying(
            NodeFailedException.class, e -> assertThat(e.exitCode()).isEqualTo(code));
    // not the last line, because another node may write to the same file
    assertThat(config.logFile())
        .content()
        .satisfies(log ->
            assertThat(log.lines())
                .anySatisfy(line -> assertThat(line).contains("counter-node: ").contains(facts)));
  }

  private NodeProcess.Config configOf(String id) {
    return configOf(id, config.members());
  }

  private NodeProcess.Config configOf(String id, List<String> members) {
    return new NodeProcess.Config(id, members, false, config.directory(), config.httpPort());
  }

  private NodeProcess.Config sameDirectoryOtherPorts() throws IOException {
    List<Integer> ports = FreePorts.find(2);
    List<String> members = new ArrayList<>(config.members());
    members.set(0, config.id() + "=127.0.0.1:" + ports.get(0));
    return new NodeProcess.Config(config.id(), members, false, config.directory(), ports.get(1));
  }

  private static ServerSocket take(int port) throws IOException {
    return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
  }
}
