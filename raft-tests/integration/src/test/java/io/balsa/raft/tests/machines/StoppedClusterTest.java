package io.balsa.raft.tests.machines;

import static io.balsa.raft.status.NodeStatus.State.DIVERGED;
import static io.balsa.raft.status.NodeStatus.State.FAILED;
import static io.balsa.raft.status.NodeStatus.State.OK;
import static io.balsa.raft.tests.support.Rows.command;
import static io.balsa.raft.tests.support.SingleThreadCluster.THREE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CommandContext;
import io.balsa.raft.CommandRejectedException;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.tests.support.SingleThreadCluster;
import java.io.IOException;
import java.io.InputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Follows the runbook "A command stops all nodes". One command stores an invalid value, and a later
 * one throws at it.
 */
class StoppedClusterTest {
  private final SingleThreadCluster cluster = new SingleThreadCluster(THREE);

  private enum Fix {
    NONE,
    BEHIND_NEW_VERSION,
    STRICTER_VALIDATION,
    WHERE_IT_THREW
  }

  /** Each command but "divide" stores a divisor. */
  private static final class Divider implements StateMachine {
    private final Fix fix;
    private int divisor = 1;

    Divider(Fix fix) {
      this.fix = fix;
    }

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      String text = new String(command, UTF_8);
      if (text.equals("divide")) {
        if (fix == Fix.WHERE_IT_THREW || (fix == Fix.BEHIND_NEW_VERSION && context.version() > 1)) {
          rejectZero(divisor);
        }
        return new byte[] {(byte) (100 / divisor)};
      }
      int value = Integer.parseInt(text);
      if (fix == Fix.STRICTER_VALIDATION) {
        rejectZero(value);
      }
      divisor = value;
      return null;
    }

    private static void rejectZero(int value) {
      if (value == 0) {
        throw new CommandRejectedException("the divisor is 0");
      }
    }

    @Override
    public SnapshotWriter snapshot() {
      int image = divisor;
      return out -> out.write(image);
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      divisor = snapshot.read();
    }
  }

  @BeforeEach
  void stopTheCluster() {
    deploy(Fix.NONE, 1);
    execute("0");
    cluster.settle();
    cluster.node("n1").propose(command("divide"));
    cluster.settle();
    assertStopped();
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private void deploy(Fix fix, int version) {
    cluster.close();
    THREE.forEach(id -> cluster.start(id, new Divider(fix), builder -> builder.version(version)));
    cluster.settle();
  }

  private byte[] execute(String text) {
    return cluster.result(cluster.node("n1").propose(command(text)));
  }

  /** The last node may never learn that the command is committed. */
  private void assertStopped() {
    assertThat(cluster.states()).filteredOn(FAILED::equals).hasSizeGreaterThan(1);
  }

  @Test
  void rejectionWhereItThrewRevivesTheClusterWithItsState() {
    deploy(Fix.WHERE_IT_THREW, 1);
    assertThatThrownBy(() -> execute("divide")).isInstanceOf(CommandRejectedException.class);
    execute("4");
    assertThat(execute("divide")).containsExactly(25);
    cluster.settle();
    assertThat(cluster.states()).containsOnly(OK);
  }

  @Test
  void rejectionBehindANewVersionFailsAgain() {
    deploy(Fix.BEHIND_NEW_VERSION, 2);
    assertStopped();

    deploy(Fix.WHERE_IT_THREW, 2);
    assertThat(cluster.states()).containsOnly(OK);
  }

  @Test
  void stricterValidationDiverges() {
    deploy(Fix.STRICTER_VALIDATION, 1);
    assertThat(cluster.states()).containsOnly(DIVERGED);

    deploy(Fix.WHERE_IT_THREW, 1);
    assertThat(cluster.states()).containsOnly(OK);
  }
}
