package io.balsa.raft.tests.requests;

import static io.balsa.raft.tests.support.SingleThreadCluster.THREE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.balsa.raft.CommandContext;
import io.balsa.raft.CommandRejectedException;
import io.balsa.raft.NotExecutedException;
import io.balsa.raft.NotExecutedException.Reason;
import io.balsa.raft.RaftGroup;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RequestCodec;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.UnknownCommandException;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.internal.protocol.ProcessId;
import io.balsa.raft.internal.support.LogFormat;
import io.balsa.raft.internal.support.Throwables;
import io.balsa.raft.jackson.JsonCodec;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.tests.support.ForwardingTransport;
import io.balsa.raft.tests.support.SingleThreadCluster;
import io.balsa.raft.transport.netty.NettyTransport;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A program tells failures apart by their code or reason, wherever it runs. */
class FailureKindsTest {
  private static final String CODE = "INSUFFICIENT_FUNDS_€";
  private static final byte[] REJECTED = {0};
  private static final byte[] UNKNOWN = {1};
  private static final byte[] VALID = {2};
  private static final Duration SHORT = Duration.ofMillis(300);

  private final SingleThreadCluster cluster = new SingleThreadCluster(THREE);
  private boolean losesOutcomes;

  private static final class Bank implements StateMachine {
    int rejections;

    @Override
    public void checkKnown(byte[] command) {
      if (command[0] == UNKNOWN[0]) {
        throw new UnknownCommandException("Transfer");
      }
    }

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      if (command[0] == REJECTED[0]) {
        rejections++;
        throw CommandRejectedException.withCode(CODE, "too little");
      }
      return command;
    }

    @Override
    public byte[] query(byte[] query) {
      return null;
    }

    @Override
    public SnapshotWriter snapshot() {
      return _ -> {};
    }

    @Override
    public void restore(InputStream snapshot) {}
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  /** Starts a node whose packets pass a filter, which drops one by returning null. */
  private void start(String id, UnaryOperator<Packet> filter) {
    ForwardingTransport transport =
        new ForwardingTransport(cluster.network.transport()) {
          @Override
          public boolean send(ProcessId to, long channel, Packet packet) {
            Packet sent = filter.apply(packet);
            return sent == null || super.send(to, channel, sent);
          }
        };
    cluster.start(id, new Bank(), node -> node.transport(transport));
  }

  private void start(String id) {
    start(id, packet -> losesOutcomes && packet instanceof Packet.Outcomes ? null : packet);
  }

  private void deploy() {
    THREE.forEach(this::start);
    cluster.makeLeader("n1");
  }

  private NotExecutedException refusal(CompletableFuture<?> request) {
    return catchThrowableOfType(NotExecutedException.class, () -> cluster.result(request));
  }

  /** Returns how often the present process of n2 has rejected a command. */
  private int rejections() {
    return cluster.result(cluster.<Bank>node("n2").read(bank -> bank.rejections));
  }

  private static void assertRejected(Throwable failure, String code) {
    assertThat(failure)
        .hasMessage("too little")
        .isInstanceOfSatisfying(
            CommandRejectedException.class, e -> assertThat(e.code()).isEqualTo(code));
  }

  @ParameterizedTest
  @ValueSource(strings = {"n1", "n2"})
  void codeReachesTheCallerWithAndWithoutASession(String id) {
    deploy();
    assertRejected(refusal(cluster.node(id).propose(REJECTED)), CODE);
    assertRejected(refusal(cluster.node(id).proposeAtMostOnce(REJECTED)), CODE);
  }

  @Test
  void retryGetsTheCodeFromASnapshotAfterARestartOfTheOthers() {
    deploy();
    RaftNode<Bank> caller = cluster.<Bank>node("n3").withTimeout(Duration.ofMinutes(1));
    cluster.result(caller.propose(VALID));
    losesOutcomes = true;
    CompletableFuture<byte[]> rejected = caller.propose(REJECTED);
    cluster.runFor(SHORT);
    assertThat(rejections()).isOne();
    cluster.network.cut("n3", "n1");
    cluster.network.cut("n3", "n2");
    losesOutcomes = false;
    for (String id : new String[] {"n1", "n2"}) {
      cluster.result(cluster.node(id).snapshot());
    }
    start("n1");
    start("n2");
    cluster.makeLeader("n2");
    assertThat(rejected).isNotDone();

    cluster.network.heal();
    assertRejected(refusal(rejected), CODE);
    assertThat(rejections()).isZero();
  }

  @Test
  void callersGetOnlyTheTextUntilAllMembersKnowCodes() {
    THREE.forEach(id -> start(id, FailureKindsTest::ofSecondFormat));
    cluster.makeLeader("n1");
    cluster.settle();
    assertRejected(refusal(cluster.node("n2").propose(REJECTED)), "");
    assertRejected(refusal(cluster.node("n1").proposeAtMostOnce(REJECTED)), "");

    start("n2");
    start("n3");
    cluster.settle();
    assertRejected(refusal(cluster.node("n2").propose(REJECTED)), CODE);
  }

  private static Packet ofSecondFormat(Packet packet) {
    return packet instanceof Packet.ReplicaReport r
        ? new Packet.ReplicaReport(
            r.version(),
            r.checkpoint(),
            r.diverged(),
            r.snapshots(),
            r.lags(),
            r.diskHangs(),
            r.downloadFails(),
            LogFormat.SECOND,
            r.haltedAt())
        : packet;
  }

  @Test
  void undecodableRequestHasACodeOfTheLibrary() {
    RequestCodec<String, String> codec = JsonCodec.of(String.class, String.class);
    CommandRejectedException rejection =
        catchThrowableOfType(
            CommandRejectedException.class, () -> codec.execute("{".getBytes(UTF_8), text -> text));
    assertThat(rejection.code()).isEqualTo("balsa.undecodable");
  }

  @ParameterizedTest
  @ValueSource(strings = {"n1", "n2"})
  void refusalsNameTheirReason(String id) {
    deploy();
    RaftGroup node = cluster.node(id);
    assertThat(refusal(node.propose(UNKNOWN)).reason()).isEqualTo(Reason.UNKNOWN_COMMAND);
    assertThat(refusal(cluster.node(id).proposeAtMostOnce(UNKNOWN)).reason())
        .isEqualTo(Reason.UNKNOWN_COMMAND);
    assertThat(refusal(node.requireVersion(2)).reason()).isEqualTo(Reason.VERSION_NOT_ACTIVE);
    assertThat(refusal(node.readWhen("never", VALID)).reason()).isEqualTo(Reason.TIMEOUT);
    assertThat(refusal(node.propose(REJECTED)).reason()).isEqualTo(Reason.OTHER);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void nodeWithoutAMajorityFindsNoLeader(boolean hasSession) {
    deploy();
    RaftNode<?> node = cluster.node("n1");
    if (hasSession) {
      cluster.result(node.propose(VALID));
    }
    cluster.stop("n2");
    cluster.stop("n3");
    assertThat(refusal(node.withTimeout(SHORT).read(VALID)).reason()).isEqualTo(Reason.NO_LEADER);
    cluster.runUntil(() -> node.status().leader() == null);
    assertThat(refusal(node.withTimeout(SHORT).propose(VALID)).reason())
        .isEqualTo(Reason.NO_LEADER);
    assertThat(refusal(node.proposeAtMostOnce(VALID)).reason()).isEqualTo(Reason.NO_LEADER);
    assertThat(refusal(node.openSession(Duration.ofMinutes(1))).reason())
        .isEqualTo(Reason.NO_LEADER);
    assertThat(refusal(node.read(VALID)).reason()).isEqualTo(Reason.NO_LEADER);
  }

  @Test
  void readAfterOnANodeThatIsCutOffFindsNoLeader() {
    deploy();
    cluster.result(cluster.node("n3").read(VALID));
    cluster.network.cut("n3", "n1");
    cluster.result(cluster.node("n1").propose(VALID));
    cluster.settle();
    assertThat(refusal(cluster.node("n3").readAfter(cluster.node("n1").token(), VALID)).reason())
        .isEqualTo(Reason.NO_LEADER);
  }

  @Test
  void clientGetsCodesAndReasons(@TempDir Path dir) throws IOException {
    NettyTransport transport = NettyTransport.insecure("127.0.0.1:0");
    String address = transport.address();
    try (RaftClient client =
        RaftClient.builder(address).insecure().requestTimeout(Duration.ofMinutes(2)).open()) {
      try (RaftNode<Bank> node =
          RaftNode.builder("n1", new Bank())
              .members("n1=" + address)
              .storage(FileStorage.open(dir))
              .transport(transport)
              .start()) {
        node.ready().join();
        assertRejected(failure(client.propose(REJECTED)), CODE);
        assertThat(failure(client.propose(UNKNOWN)).reason()).isEqualTo(Reason.UNKNOWN_COMMAND);
        assertThat(failure(client.requireVersion(2)).reason()).isEqualTo(Reason.VERSION_NOT_ACTIVE);
        assertThat(failure(client.withTimeout(SHORT).readWhen("never", VALID)).reason())
            .isEqualTo(Reason.TIMEOUT);
      }
    }
    try (RaftClient client = RaftClient.builder(address).insecure().requestTimeout(SHORT).open()) {
      assertThat(failure(client.read(VALID)).reason()).isEqualTo(Reason.NO_LEADER);
      assertThat(failure(client.propose(VALID)).reason()).isEqualTo(Reason.NO_LEADER);
    }
  }

  private static NotExecutedException failure(CompletableFuture<?> request) {
    return (NotExecutedException) request.handle((_, failure) -> Throwables.unwrap(failure)).join();
  }
}
