package io.balsa.raft.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.balsa.raft.RaftNode;
import io.balsa.raft.spi.Network;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.testkit.DefectiveNetwork.Defect;
import io.balsa.raft.testkit.internal.Await;
import io.balsa.raft.tests.support.TestCluster;
import io.balsa.raft.tests.support.TestCluster.Counter;
import io.balsa.raft.transport.netty.NetworkTransport;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The contract detects the mistake of a network, or the mistake does no harm. {@code
 * NetworkTransportTest} has the mistakes that need no cluster.
 */
@Tag("slow")
class DefectiveNetworksTest {
  private final Map<String, Function<Network.Connection, Network.Listener>> acceptors =
      new ConcurrentHashMap<>();
  private final List<RaftNode<Counter>> nodes = new ArrayList<>();

  @TempDir Path dir;

  static Stream<Arguments> defects() {
    return Stream.of(
        detects(Defect.RETRY, NetworkContract::deliversFramesOfAllSizesOnceAndInOrder),
        detects(Defect.SIZE_LIMIT, NetworkContract::deliversFramesOfAllSizesOnceAndInOrder),
        detects(Defect.SHARED_QUEUE, NetworkContract::heartbeatOvertakesTheDataOfAnotherConnection),
        detects(Defect.BLOCKING_SEND, NetworkContract::sendsWithoutWaitingForThePeer),
        detects(Defect.BACKOFF, NetworkContract::reportsAnAbsentPeerAndReachesItAfterItsRestart));
  }

  private static Arguments detects(Defect defect, ThrowingConsumer<NetworkContract> test) {
    return arguments(defect, test);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("defects")
  void contractDetects(Defect defect, ThrowingConsumer<NetworkContract> test) throws Throwable {
    run(test, Defect.NONE, Await.LONG);
    assertThatThrownBy(() -> run(test, defect, Duration.ofSeconds(1)))
        .isInstanceOf(AssertionError.class);
  }

  private void run(ThrowingConsumer<NetworkContract> test, Defect defect, Duration timeout)
      throws Throwable {
    NetworkContract contract =
        new NetworkContract() {
          private int port;

          @Override
          protected Network create(String address) {
            return new DefectiveNetwork(acceptors, address, defect);
          }

          @Override
          protected String freeAddress() {
            return "memory:" + ++port;
          }
        };
    contract.timeout = timeout;
    try {
      test.accept(contract);
    } finally {
      contract.closeAll();
    }
  }

  /** The node that joins is a learner, so it forwards each command. */
  @Test
  void duplicatedFramesExecuteNoCommandTwice() throws IOException {
    RaftNode<Counter> leader = start(node("n1").members("n1=memory:1"), "n1", 1, Defect.NONE);
    RaftNode<Counter> learner =
        start(node("n2").joinExistingCluster("memory:2"), "n2", 2, Defect.RETRY);
    leader.ready().join();
    leader.changeConfiguration(c -> c.withLearner("n2=memory:2")).join();

    for (long digit = 1; digit <= 1000; digit *= 10) {
      learner.read(Counter::value).join(); // the duplicate has ended the previous connection
      byte[] command = ByteBuffer.allocate(1000).putLong(digit).array();
      learner.proposeAtMostOnce(command).handle((result, lostWithItsConnection) -> result).join();
    }
    assertThat(leader.read(Counter::value).join()).asString().matches("1[01]*");
  }

  @Test
  void clusterRefusesASecondProcessWithACopiedDirectory() throws IOException {
    RaftNode<Counter> first = startMember("n1", "n1", 1);
    startMember("n2", "n2", 2);
    RaftNode<Counter> stopped = startMember("n3", "n3", 3);
    stopped.propose(TestCluster.bytes(1)).join();
    stopped.close();
    try (Stream<Path> files = Files.walk(dir.resolve("n3"))) {
      for (Path file : files.toList()) {
        Files.copy(file, dir.resolve("copy").resolve(dir.resolve("n3").relativize(file)));
      }
    }
    RaftNode<Counter> original = startMember("n3", "n3", 3);
    original.ready().join();

    RaftNode<Counter> copy = startMember("n3", "copy", 4);
    Await.until("the copy is refused", () -> copy.events().toString().contains("older process"));
    first.propose(TestCluster.bytes(1)).join();
    assertThat(original.read(Counter::value).join()).isEqualTo(2);
    assertThat(copy.status().leader()).isNull();
  }

  private static RaftNode.Builder<Counter> node(String id) {
    return RaftNode.builder(id, new Counter()).requestTimeout(Await.LONG);
  }

  private RaftNode<Counter> startMember(String id, String directory, int port) throws IOException {
    return start(
        node(id).members("n1=memory:1", "n2=memory:2", "n3=memory:3"),
        directory,
        port,
        Defect.NONE);
  }

  private RaftNode<Counter> start(
      RaftNode.Builder<Counter> builder, String directory, int port, Defect defect)
      throws IOException {
    RaftNode<Counter> node =
        builder
            .bootstrapUntil(LocalDate.MAX)
            .storage(FileStorage.open(dir.resolve(directory)))
            .transport(
                NetworkTransport.of(new DefectiveNetwork(acceptors, "memory:" + port, defect)))
            .start();
    nodes.add(node);
    return node;
  }

  @AfterEach
  void closeNodes() {
    nodes.forEach(RaftNode::close);
  }
}
