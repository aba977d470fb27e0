package io.balsa.raft.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.RaftListener;
import io.balsa.raft.internal.fakes.TestStatus;
import io.balsa.raft.internal.monitor.EventRecorder;
import io.balsa.raft.internal.settings.TestSettings;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.Role;
import io.balsa.raft.status.NodeStatus;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ListenerNotifierTest {
  private static final NodeId N1 = new NodeId("n1");
  private static final NodeId N2 = new NodeId("n2");
  private static final Configuration ONE = Configuration.of(List.of(new Member(N1, "h:1")));

  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final EventRecorder events = TestSettings.events();
  private final ListenerNotifier notifier = new ListenerNotifier(events, tasks::add);
  private final List<String> calls = new ArrayList<>();
  private Consumer<String> onCall = call -> {};
  private Error error;

  private final class Recorder implements RaftListener {
    @Override
    public void leadershipGained(long term) {
      record("gained " + term);
    }

    @Override
    public void leadershipLost(long term) {
      record("lost " + term);
    }

    @Override
    public void leaderChanged(NodeId leader) {
      record("leader " + (leader == null ? "none" : leader));
    }

    @Override
    public void configurationChanged(Configuration configuration) {
      record(configuration.members().size() + " members");
    }

    @Override
    public void healthChanged(NodeStatus.Health health) {
      record(health.state().toString());
    }

    private void record(String call) {
      calls.add(call);
      onCall.accept(call);
      if (error != null) {
        throw error;
      }
    }
  }

  @BeforeEach
  void addListener() {
    update(0, null, NodeStatus.State.WAITING);
    notifier.add(new Recorder());
  }

  private void update(long leadershipTerm, NodeId leader, NodeStatus.State health) {
    notifier.update(leadershipTerm, status(leader, health));
  }

  private static NodeStatus status(NodeId leader, NodeStatus.State health) {
    return TestStatus.of(N1, Role.FOLLOWER, leader, new NodeStatus.Health(health, ""), ONE);
  }

  private List<String> newCalls() {
    calls.clear();
    while (!tasks.isEmpty()) {
      assertThat(tasks).as("a listener is called by one task at a time").hasSize(1);
      tasks.remove().run();
    }
    return calls;
  }

  @Test
  void reportsStateThenChanges() {
    assertThat(newCalls()).containsExactly("leader none", "1 members", "WAITING");
    update(5, N1, NodeStatus.State.OK);
    assertThat(newCalls()).containsExactly("leader n1", "gained 5", "OK");
    update(5, N1, NodeStatus.State.OK);
    assertThat(newCalls()).isEmpty();
    update(0, N2, NodeStatus.State.OK);
    assertThat(newCalls()).containsExactly("lost 5", "leader n2");
  }

  @Test
  void slowListenerLearnsLatestState() {
    update(5, N1, NodeStatus.State.OK);
    newCalls();
    for (int term = 6; term < 1000; term += 2) {
      update(0, N2, NodeStatus.State.STORAGE_FAILED);
      update(term, N1, NodeStatus.State.OK);
    }
    assertThat(newCalls()).containsExactly("lost 5", "gained 998");
  }

  @Test
  void skipsLeadershipThatEndsBeforeItsReport() {
    newCalls();
    update(5, N1, NodeStatus.State.WAITING);
    update(0, null, NodeStatus.State.WAITING);
    assertThat(newCalls()).isEmpty();
  }

  /** The loss of the leadership must not wait for less urgent changes. */
  @Test
  void reportsChangesDuringCall() {
    newCalls();
    onCall =
        call -> {
          if (call.equals("gained 5")) {
            update(0, N2, NodeStatus.State.FAILED);
          }
        };
    update(5, N1, NodeStatus.State.OK);
    assertThat(newCalls())
        .containsExactly("leader n1", "gained 5", "lost 5", "leader n2", "FAILED");
  }

  @Test
  void continuesAfterExceptions() {
    onCall =
        call -> {
          throw new IllegalStateException("a listener of the user");
        };
    update(5, N1, NodeStatus.State.OK);
    assertThat(newCalls()).containsExactly("leader n1", "gained 5", "1 members", "OK");
    update(0, N1, NodeStatus.State.OK);
    assertThat(newCalls()).containsExactly("lost 5");
  }

  /** For example, a {@code LeaderTask} cannot start its thread. */
  @Test
  void errorOfAListenerFailsTheNode() {
    newCalls();
    error = new OutOfMemoryError("unable to create native thread");
    update(5, null, NodeStatus.State.WAITING);
    assertThatThrownBy(this::newCalls).isSameAs(error);
  }

  /** An update may arrive at the moment at which the last task finds nothing to report. */
  @Tag("slow")
  @Test
  void reportsLastChangeOfConcurrentUpdates() {
    ExecutorService callbacks = Executors.newSingleThreadExecutor();
    try {
      ListenerNotifier concurrent = new ListenerNotifier(TestSettings.events(), callbacks);
      AtomicLong known = new AtomicLong();
      concurrent.update(0, status(null, NodeStatus.State.OK));
      concurrent.add(
          new RaftListener() {
            @Override
            public void leadershipGained(long term) {
              known.set(term);
            }
          });
      for (long term = 1; term <= 100_000; term++) {
        concurrent.update(term, status(N1, NodeStatus.State.OK));
        while (term % 10 == 0 && known.get() != term) {
          assertThat(Thread.interrupted()).as("timeout before the report of " + term).isFalse();
          Thread.yield();
        }
      }
    } finally {
      callbacks.shutdownNow();
    }
  }

  @Test
  void exceptionAtTheStartOfALeadershipIsAProblemUntilItsEnd() {
    ListenerNotifier direct = new ListenerNotifier(events, Runnable::run);
    direct.update(1, status(N1, NodeStatus.State.OK));
    direct.add(
        new RaftListener() {
          @Override
          public void leadershipGained(long term) {
            throw new IllegalStateException("test");
          }
        });
    assertThat(direct.tick(1, 10)).contains("leadershipGained");
    direct.update(0, status(null, NodeStatus.State.OK));
    assertThat(direct.tick(1, 10)).isEmpty();
  }
}
