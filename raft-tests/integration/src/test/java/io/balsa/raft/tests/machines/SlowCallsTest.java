package io.balsa.raft.tests.machines;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.CommandContext;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.status.NodeEvent;
import io.balsa.raft.tests.support.SingleThreadCluster;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node reports the method of its state machine that delays the commands. */
class SlowCallsTest {
  private static final Duration SLOW = Duration.ofMillis(50);
  private static final Duration BLOCKED = Duration.ofSeconds(3);

  @AutoClose private final SingleThreadCluster cluster = new SingleThreadCluster(List.of("n1"));
  private RaftNode<Machine> node;
  private long appliedIndex = StateMachine.IN_MEMORY;

  /** The method whose next call is slow, or empty after that call. */
  private String slowMethod = "";

  private Duration delay = BLOCKED;

  private class Machine implements StateMachine {
    private void onCall(String method) {
      if (method.equals(slowMethod)) {
        cluster.runFor(delay);
        slowMethod = "";
      }
    }

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      return null;
    }

    @Override
    public void sessionsEnded(CommandContext context, List<Long> sessions) {
      onCall("sessionsEnded");
    }

    @Override
    public long appliedIndex() {
      onCall("appliedIndex");
      return appliedIndex;
    }

    @Override
    public long digest() {
      onCall("digest");
      return 0;
    }

    @Override
    public SnapshotWriter snapshot() {
      onCall("snapshot");
      return out -> {};
    }

    @Override
    public void restore(InputStream snapshot) {}
  }

  private void start() {
    node = cluster.start("n1", new Machine());
    cluster.settle();
  }

  private void runCheckpoints(int count, Duration perDigest) {
    delay = perDigest;
    for (int i = 0; i < count; i++) {
      slowMethod = "digest";
      cluster.result(node.propose(new byte[1]));
      cluster.runUntil(() -> slowMethod.isEmpty());
    }
  }

  private List<String> eventsWith(String word) {
    return node.events().stream().map(NodeEvent::text).filter(text -> text.contains(word)).toList();
  }

  private void assertBlockedIn(String method) {
    assertThat(eventsWith("APPLY_BLOCKED:"))
        .singleElement()
        .asString()
        .contains(method + " at index");
  }

  @Test
  void slowDigestIsReportedOnce() {
    start();
    runCheckpoints(25, SLOW);
    assertThat(eventsWith("digest()")).singleElement().asString().contains("running sum");
  }

  @Test
  void fastDigestThatIsOftenDelayedIsNotReported() {
    start();
    for (int i = 0; i < 3; i++) {
      runCheckpoints(9, SLOW);
      runCheckpoints(1, Duration.ZERO);
    }
    assertThat(eventsWith("digest()")).isEmpty();
  }

  @Test
  void blockedCheckpoint() {
    start();
    runCheckpoints(1, BLOCKED);
    assertBlockedIn("digest");
  }

  @ParameterizedTest
  @ValueSource(strings = {"digest", "snapshot"})
  void blockedCapture(String method) {
    start();
    slowMethod = method;
    cluster.result(node.snapshot());
    assertBlockedIn(method);
  }

  @Test
  void blockedCaptureOfAStateOnDisk() {
    appliedIndex = 0;
    start();
    slowMethod = "appliedIndex";
    cluster.result(node.snapshot());
    assertBlockedIn("appliedIndex");
  }

  @Test
  void blockedEndOfASession() {
    start();
    slowMethod = "sessionsEnded";
    cluster.result(node.openSession(Duration.ofSeconds(10))).close();
    cluster.settle();
    assertBlockedIn("sessionsEnded");
  }
}
