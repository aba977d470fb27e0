package io.balsa.raft.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.CommandContext;
import io.balsa.raft.RaftListener;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.internal.apply.Applier;
import io.balsa.raft.internal.environment.CallbackExecutor;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.environment.Limits;
import io.balsa.raft.internal.environment.Runner;
import io.balsa.raft.internal.event.Mailbox;
import io.balsa.raft.internal.event.OutcomeBatcher;
import io.balsa.raft.internal.fakes.IdleRunner;
import io.balsa.raft.internal.fakes.Race;
import io.balsa.raft.internal.fakes.TestStatus;
import io.balsa.raft.internal.settings.TestSettings;
import io.balsa.raft.internal.support.ByteBudget;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.Role;
import io.balsa.raft.status.NodeStatus;
import java.io.InputStream;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/**
 * Flags by which one thread hands work to another. A lost flag stops the node until the next event,
 * or for ever.
 */
class HandOverTest {
  /** Far longer than any pause of the machine. */
  private static final long LIMIT_NANOS = 60_000_000_000L;

  private static final class PollsOnce extends IdleRunner {
    @Override
    public void start(Runnable poll) {
      poll.run();
    }
  }

  private static final class WokenRunner extends IdleRunner {
    volatile boolean isWoken;

    @Override
    public void wake() {
      isWoken = true;
    }
  }

  /** Each item arrives when its reader is about to sleep. */
  @Test
  void sleepingReaderIsWokenForEachItem() {
    Runner runner = Environment.system().runner("hand-over", 0);
    Mailbox<Integer> mailbox = new Mailbox<>(runner);
    AtomicInteger taken = new AtomicInteger();
    runner.start(() -> taken.addAndGet(mailbox.take().size()));
    try {
      long begin = System.nanoTime();
      for (int i = 1; System.nanoTime() - begin < Race.DURATION_NANOS; i++) {
        mailbox.put(i);
        long start = System.nanoTime();
        while (taken.get() < i) {
          if (System.nanoTime() - start > LIMIT_NANOS) {
            throw new AssertionError("the reader sleeps after " + i + " items");
          }
        }
      }
    } finally {
      runner.stop();
    }
  }

  @Test
  void futureCompletesWhileExecutorStops() {
    Race.run(() -> {
      CallbackExecutor callbacks =
          new CallbackExecutor(number -> new PollsOnce(), null, Runnable::run, null);
      callbacks.start(() -> {});
      AtomicInteger completions = new AtomicInteger();
      Thread[] completedBy = {null};
      return new Race.Round() {
        @Override
        public void first() {
          callbacks.execute(() -> {
            completedBy[0] = Thread.currentThread();
            completions.incrementAndGet();
          });
        }

        @Override
        public void second() {
          callbacks.stop();
        }

        @Override
        public boolean verify() {
          assertThat(completions).hasValue(1);
          return completedBy[0] != Thread.currentThread();
        }
      };
    });
  }

  @Test
  void listenerLearnsStateThatChangesDuringItsCall() {
    NodeStatus.Health ok = new NodeStatus.Health(NodeStatus.State.OK, "");
    NodeStatus.Health failed = new NodeStatus.Health(NodeStatus.State.FAILED, "test");
    Race.run(() -> {
      Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
      Thread[] scheduledBy = {null};
      ListenerNotifier notifier =
          new ListenerNotifier(
              TestSettings.events(),
              task -> {
                scheduledBy[0] = Thread.currentThread();
                tasks.add(task);
              });
      NodeStatus.Health[] known = {null};
      notifier.update(0, status(ok));
      notifier.add(
          new RaftListener() {
            @Override
            public void healthChanged(NodeStatus.Health health) {
              known[0] = health;
            }
          });
      return new Race.Round() {
        @Override
        public void first() {
          tasks.remove().run();
        }

        @Override
        public void second() {
          notifier.update(0, status(failed));
        }

        @Override
        public boolean verify() {
          boolean isFirstAhead = scheduledBy[0] != Thread.currentThread();
          for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
          }
          assertThat(known).containsExactly(failed);
          return isFirstAhead;
        }
      };
    });
  }

  private static NodeStatus status(NodeStatus.Health health) {
    return TestStatus.of(new NodeId("n1"), Role.FOLLOWER, null, health, Configuration.NONE);
  }

  @Test
  void eventLoopIsWokenWhenApplierHasRoom() {
    Limits limits = Limits.forHeap(64); // an entry fills the queue
    WokenRunner loop = new WokenRunner();
    Applier applier =
        new Applier(
            TestSettings.of(new NoCommands(), limits),
            new Mailbox<>(new IdleRunner()),
            new Mailbox<>(loop),
            new OutcomeBatcher(null, limits, new ByteBudget(5000)),
            TestSettings.events(),
            TestSettings.measurements());
    Race.run(() -> {
      Entry next = new Entry(1, applier.appliedIndex() + 1, EntryType.NO_OP, new byte[0]);
      applier.apply(List.of(next), null);
      loop.isWoken = false;
      return new Race.Round() {
        private boolean hasRoom;

        @Override
        public void first() {
          hasRoom = applier.hasRoom();
        }

        @Override
        public void second() {
          applier.poll();
        }

        @Override
        public boolean verify() {
          assertThat(hasRoom || loop.isWoken).isTrue();
          return !hasRoom;
        }
      };
    });
  }

  private static final class NoCommands implements StateMachine {
    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      throw new AssertionError("no commands");
    }

    @Override
    public SnapshotWriter snapshot() {
      throw new AssertionError("no snapshots");
    }

    @Override
    public void restore(InputStream snapshot) {
      throw new AssertionError("no snapshots");
    }
  }
}
