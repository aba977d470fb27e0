package io.balsa.raft.tests.machines;

import static io.balsa.raft.status.NodeStatus.State.OK;
import static io.balsa.raft.status.NodeStatus.State.OUTDATED;
import static io.balsa.raft.tests.support.Rows.command;
import static io.balsa.raft.tests.support.SingleThreadCluster.THREE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CommandContext;
import io.balsa.raft.CommandRejectedException;
import io.balsa.raft.NotExecutedException;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RequestCodec;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.TypedStateMachine;
import io.balsa.raft.UnknownCommandException;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.coordination.CoordinationState;
import io.balsa.raft.jackson.JsonCodec;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.storage.TestStorage;
import io.balsa.raft.testkit.internal.Await;
import io.balsa.raft.tests.support.Rows;
import io.balsa.raft.tests.support.SingleThreadCluster;
import io.balsa.raft.transport.netty.NettyTransport;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The leader refuses a command that it does not know, instead of suspending all replicas. */
class UnknownCommandTest {
  private final SingleThreadCluster cluster = new SingleThreadCluster(THREE);

  /** The commands of the release that the nodes run. */
  static final class Old {
    enum Color {
      RED
    }

    sealed interface Command {}

    record Paint(int number, Color color) implements Command {
      Paint {
        if (number < 0) {
          throw new IllegalArgumentException("negative number");
        }
      }
    }

    static final RequestCodec<Command, String> CODEC = JsonCodec.of(Command.class, String.class);
  }

  /** The commands of a client that was deployed before the nodes. */
  static final class New {
    enum Color {
      RED,
      GREEN
    }

    sealed interface Command {}

    record Paint(int number, Color color) implements Command {}

    record Erase(int number) implements Command {}

    static final RequestCodec<Command, String> CODEC = JsonCodec.of(Command.class, String.class);
  }

  private static final class Canvas implements TypedStateMachine<Old.Command, String> {
    final List<Integer> painted = new ArrayList<>();
    volatile boolean hasCodec;

    @Override
    public RequestCodec<Old.Command, String> codec() {
      hasCodec = true;
      return Old.CODEC;
    }

    @Override
    public String execute(CommandContext context, Old.Command command) {
      painted.add(((Old.Paint) command).number());
      return "painted";
    }

    @Override
    public SnapshotWriter snapshot() {
      return out -> {};
    }

    @Override
    public void restore(InputStream snapshot) {}
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private void deploy(Supplier<StateMachine> release) {
    THREE.forEach(id -> cluster.start(id, release.get()));
    cluster.makeLeader("n1");
  }

  private CompletableFuture<String> send(String id, New.Command command) {
    return New.CODEC.send(command, cluster.node(id)::propose);
  }

  private static New.Command paint(int number) {
    return new New.Paint(number, New.Color.RED);
  }

  private static void assertRefused(ThrowingCallable request, String type) {
    assertThatThrownBy(request)
        .isExactlyInstanceOf(NotExecutedException.class)
        .matches(refusal -> ((NotExecutedException) refusal).isPermanent())
        .hasMessageContaining(type);
  }

  @ParameterizedTest
  @ValueSource(strings = {"n1", "n2"})
  void refusesANewTypeAndANewConstant(String id) {
    deploy(Canvas::new);
    assertRefused(() -> cluster.result(send(id, new New.Erase(1))), "Erase");
    assertRefused(() -> cluster.result(send(id, new New.Paint(1, New.Color.GREEN))), "GREEN");
    byte[] erase = New.CODEC.encode(new New.Erase(1));
    assertRefused(() -> cluster.result(cluster.node(id).proposeAtMostOnce(erase)), "Erase");

    assertThat(cluster.result(send(id, paint(1)))).isEqualTo("painted");
    cluster.settle();
    assertThat(cluster.states()).containsOnly(OK);
  }

  @Test
  void invalidCommandOfAKnownTypeIsStillRejected() {
    deploy(Canvas::new);
    assertThatThrownBy(() -> cluster.result(send("n2", paint(-1))))
        .isInstanceOf(CommandRejectedException.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"n1", "n2"})
  void laterCommandsOfTheSessionRunInOrder(String id) {
    deploy(Canvas::new);
    List<CompletableFuture<String>> results =
        IntStream.range(0, 300)
            .mapToObj(i -> send(id, i % 10 == 0 ? new New.Erase(i) : paint(i)))
            .toList();
    cluster.runUntil(() -> results.stream().allMatch(CompletableFuture::isDone));

    List<Integer> known = IntStream.range(0, 300).filter(i -> i % 10 != 0).boxed().toList();
    assertThat(known).noneMatch(i -> results.get(i).isCompletedExceptionally());
    List<Integer> painted = cluster.result(cluster.<Canvas>node(id).read(canvas -> canvas.painted));
    assertThat(painted).isEqualTo(known);
  }

  /** Records its commands. An old release does not know the command "new". */
  private static final class Release extends Rows {
    final List<String> applied = new ArrayList<>();
    private final boolean isOld;

    Release(boolean isOld) {
      this.isOld = isOld;
    }

    @Override
    public void checkKnown(byte[] command) {
      if (isOld && new String(command, StandardCharsets.UTF_8).equals("new")) {
        throw new UnknownCommandException("new");
      }
    }

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      checkKnown(command);
      applied.add(new String(command, StandardCharsets.UTF_8));
      return super.apply(context, command);
    }
  }

  /**
   * The new leader n1 stores the command on n3, but nobody learns that it is committed. The old n2
   * takes over, and refuses the retry before it has applied its log.
   */
  @Test
  void refusedRetryOfAnAppendedCommandHasAnUnknownOutcome() {
    Release upgraded = new Release(false);
    cluster.start("n1", new Release(false));
    cluster.start("n2", new Release(true));
    RaftNode<Release> caller = cluster.start("n3", upgraded);
    cluster.makeLeader("n1");
    cluster.result(caller.propose(command("first")));
    cluster.settle();

    cluster.network.cutOneWay("n1", "n3");
    cluster.network.cutOneWay("n2", "n1");
    long before = cluster.node("n2").status().lastIndex();
    CompletableFuture<byte[]> unknown = caller.propose(command("new"));
    cluster.runUntil(() -> cluster.node("n2").status().lastIndex() > before);
    CompletableFuture<byte[]> second = caller.propose(command("second"));
    CompletableFuture<byte[]> third = caller.propose(command("third"));
    cluster.network.cut("n1", "n2");
    cluster.network.cut("n1", "n3");

    assertThatThrownBy(() -> cluster.result(unknown))
        .isInstanceOf(OutcomeUnknownException.class)
        .hasMessageContaining("leader n2");
    cluster.network.heal();
    cluster.result(second);
    cluster.result(third);
    cluster.settle();
    assertThat(upgraded.applied).containsExactly("first", "new", "second", "third");
    assertThat(cluster.states()).containsExactly(OK, OUTDATED, OK);
  }

  @Test
  void clusterWithOnlyLocksRefusesTheCommandOfAnotherApplication() {
    deploy(CoordinationState::new);
    assertRefused(() -> cluster.result(send("n2", paint(1))), "CoordinationState");
    cluster.settle();
    assertThat(cluster.states()).containsOnly(OK);
  }

  @Test
  void locksPassTheCheckOnToTheApplication() {
    THREE.forEach(id ->
        cluster.start(id, new Canvas(), n -> n.decorate(new CoordinationState()::combinedWith)));
    cluster.makeLeader("n1");
    assertRefused(() -> cluster.result(send("n2", new New.Erase(1))), "Erase");
    assertThat(cluster.result(send("n2", paint(1)))).isEqualTo("painted");
  }

  @Test
  void otherFailureOfTheCheckRefusesOnlyItsCommand() {
    deploy(() ->
        new Rows() {
          @Override
          public void checkKnown(byte[] command) {
            if (command.length == 0) {
              throw new StackOverflowError();
            }
          }
        });
    assertRefused(() -> cluster.result(cluster.node("n2").propose(new byte[0])), "StackOverflow");
    cluster.result(cluster.node("n2").propose(command("row")));
    assertThat(cluster.states()).containsOnly(OK);
  }

  @Test
  void remoteClientGetsThePermanentRefusal() throws Exception {
    NettyTransport transport = NettyTransport.insecure("localhost:0");
    try (RaftNode<Canvas> node =
            RaftNode.builder("n1", new Canvas())
                .members("n1=" + transport.address())
                .storage(FileStorage.open(TestStorage.newDisk().resolve("n1")))
                .transport(transport)
                .start();
        RaftClient client = RaftClient.builder(transport.address()).insecure().open()) {
      Await.result(node.ready());
      CompletableFuture<String> unknown = New.CODEC.send(new New.Erase(1), client::propose);
      CompletableFuture<String> known = New.CODEC.send(paint(1), client::propose);
      assertThat(Await.result(known)).isEqualTo("painted");
      assertRefused(
          () -> {
            throw Await.result(unknown.handle((result, failure) -> failure));
          },
          "Erase");
    }
  }

  /** A codec for unsupported types then fails the start, and not the first command. */
  @Test
  void startAsksForTheCodecBeforeTheFirstCommand() {
    Canvas canvas = new Canvas();
    cluster.start("n1", canvas);
    assertThat(canvas.hasCodec).isTrue();
  }

  /** Committed commands and queries get their turn between two batches. */
  @Test
  void oneBatchChecksABoundedAmount() {
    Map<Long, Integer> bytesByLastIndex = new HashMap<>();
    deploy(() ->
        new Rows() {
          @Override
          public void checkKnown(byte[] command) {
            bytesByLastIndex.merge(
                cluster.node("n1").status().lastIndex(), command.length, Integer::sum);
          }
        });
    cluster.settle();
    List<CompletableFuture<byte[]>> results =
        IntStream.range(0, 16)
            .mapToObj(i -> cluster.node("n1").proposeAtMostOnce(new byte[256 << 10]))
            .toList();
    results.forEach(cluster::result);
    assertThat(bytesByLastIndex.values()).allMatch(bytes -> bytes <= 1 << 20);
  }

  /** Executes the command "ping" itself, and passes all others on. */
  private static class Pings implements StateMachine {
    final StateMachine inner;

    Pings(StateMachine inner) {
      this.inner = inner;
    }

    static boolean isOwn(byte[] command) {
      return new String(command, StandardCharsets.UTF_8).equals("ping");
    }

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      return isOwn(command) ? command("pong") : inner.apply(context, command);
    }

    @Override
    public SnapshotWriter snapshot() {
      return inner.snapshot();
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      inner.restore(snapshot);
    }
  }

  @Test
  void decoratorOfATypedStateMachineMustOverrideTheCheck() {
    assertThatThrownBy(() -> cluster.start("n1", new Canvas(), node -> node.decorate(Pings::new)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll("Pings", "checkKnown");
  }

  @Test
  void decoratorKeepsItsOwnCommandsFromTheInnerCheck() {
    class CheckedPings extends Pings {
      CheckedPings(StateMachine inner) {
        super(inner);
      }

      @Override
      public void checkKnown(byte[] command) {
        if (!isOwn(command)) {
          inner.checkKnown(command);
        }
      }
    }
    THREE.forEach(id -> cluster.start(id, new Canvas(), node -> node.decorate(CheckedPings::new)));
    cluster.makeLeader("n1");
    assertThat(cluster.result(cluster.node("n2").propose(command("ping"))))
        .isEqualTo(command("pong"));
    assertRefused(() -> cluster.result(send("n2", new New.Erase(1))), "Erase");
  }
}
