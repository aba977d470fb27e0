package io.balsa.raft.tests.machines;

import static io.balsa.raft.tests.support.TestCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CommandContext;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.storage.TestStorage;
import io.balsa.raft.testkit.MemoryNetwork;
import io.balsa.raft.testkit.internal.Await;
import io.balsa.raft.tests.support.TestCluster.Counter;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** A module replicates its state beside the state machine of the service. */
class DecoratedStateMachineTest {
  private final Path dir = TestStorage.newDisk();

  /** Counts the empty commands, and passes all others to the service. */
  private static final class Module implements StateMachine {
    private StateMachine service;
    private int count;

    StateMachine combinedWith(StateMachine machine) {
      service = machine;
      return this;
    }

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      return command.length == 0 ? new byte[++count] : service.apply(context, command);
    }

    @Override
    public SnapshotWriter snapshot() {
      int captured = count;
      SnapshotWriter rest = service.snapshot();
      return out -> {
        out.write(captured);
        rest.writeTo(out);
      };
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      count = snapshot.read();
      service.restore(snapshot);
    }
  }

  private RaftNode<Counter> start(Module module) throws IOException {
    return start(RaftNode.builder("n1", new Counter()), module);
  }

  private RaftNode<Counter> start(RaftNode.Builder<Counter> builder, Module module)
      throws IOException {
    return builder
        .decorate(module::combinedWith)
        .members("n1=memory:1")
        .storage(TestStorage.open(dir, 1 << 16))
        .transport(new MemoryNetwork().transport())
        .start();
  }

  private static byte[] propose(RaftNode<Counter> node, byte[] command) throws Exception {
    return Await.result(node.propose(command));
  }

  /** The node would apply all commands again to a state that contains them. */
  @Test
  void refusesADecoratorThatHidesAMethod() {
    Counter onDisk =
        new Counter() {
          @Override
          public long appliedIndex() {
            return 0;
          }
        };
    assertThatThrownBy(() -> start(RaftNode.builder("n1", onDisk), new Module()).close())
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll("Module", "appliedIndex");
  }

  @Test
  void secondDecoratorContainsTheFirst() throws Exception {
    Module inner = new Module();
    Module outer = new Module();
    start(RaftNode.builder("n1", new Counter()).decorate(inner::combinedWith), outer).close();
    assertThat(outer.service).isSameAs(inner);
  }

  @Test
  void snapshotsContainBothStates() throws Exception {
    try (RaftNode<Counter> node = start(new Module())) {
      assertThat(propose(node, bytes(5))).isEqualTo(bytes(5));
      assertThat(propose(node, new byte[0])).hasSize(1);
      assertThat(Await.result(node.read(Counter::value))).isEqualTo(5);
      Await.result(node.snapshot());
    }
    try (RaftNode<Counter> node = start(new Module())) {
      assertThat(propose(node, new byte[0])).hasSize(2);
      assertThat(propose(node, bytes(1))).isEqualTo(bytes(6));
    }
  }
}
