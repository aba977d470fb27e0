package io.balsa.raft.internal;

import io.balsa.raft.NotExecutedException;
import io.balsa.raft.internal.event.LoopEvent;
import io.balsa.raft.internal.event.Mailbox;
import io.balsa.raft.internal.support.IsolatedFuture;
import io.balsa.raft.model.Role;
import io.balsa.raft.status.NodeEvent.Kind;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.status.NodeStatus.Condition;
import io.balsa.raft.status.NodeStatus.Health;
import io.balsa.raft.status.NodeStatus.Problem;
import io.balsa.raft.status.NodeStatus.State;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Passes the status from the event loop to other threads and to the listeners. Thread-safe. */
public final class StatusPublisher {
  /*
   * Overview
   *
   * Health checks need a status most when the node is in trouble, so they cannot ask the event loop
   * and wait. Instead, the loop publishes an immutable status at the end of a poll. But a loop that
   * is stuck would then look like a healthy leader forever. So current() judges on the reader's
   * thread: it overrides the published status if a thread of the node has failed, or if the loop
   * has been silent for too long. A quiescent loop is silent by design, so there the ticks of its
   * host count instead.
   *
   * Listeners do not ask, and must be told. While this node's loop is stuck, the others elect a new
   * leader, and a leader task here would keep running beside its successor. So two kinds of thread
   * update the listeners: the event loop in publish(), and the watchdog (see NodeLoop) in
   * runWatchdog(), which reports the leadership as lost.
   *
   * The two take no common lock, so either can overwrite a newer update of the other. That is
   * repaired because each update is a complete state, and both sides repeat theirs. If the watchdog
   * overwrites the update of a loop that has just resumed, it wakes the loop afterwards, whose next
   * publish() restores the truth; at worst, listeners see the leadership end and begin again. If
   * the loop overwrites the watchdog and gets stuck again, a later run of the watchdog reports that
   * anew.
   */

  /** The silence after which the node is not ready, in election timeouts. */
  private static final int SILENT = 2;

  /** The silence after which the node is not live, in election timeouts and at least in seconds. */
  private static final int STOPPED = 30;

  private static final String SILENCE =
      "the event loop does not run: the process was paused, or the thread of the transport is"
          + " blocked. Restart the process if this continues";

  /** Completes when the node can serve requests for the first time. */
  public volatile CompletableFuture<Void> ready = new IsolatedFuture<>();

  private final NodeContext context;
  private final ListenerNotifier listeners;
  private final Quiescence quiescence;
  private final Mailbox<LoopEvent> loop;
  private final long timeoutNanos;
  private volatile NodeStatus published;
  private volatile long activeAt;

  /** The first error of any thread of the node. */
  private volatile Throwable error;

  /** The time at which {@link #runWatchdog} first saw the present silence, or null. */
  private Long silenceSeenAt;

  private boolean isSilenceLogged;

  StatusPublisher(
      NodeContext context,
      ListenerNotifier listeners,
      Quiescence quiescence,
      Mailbox<LoopEvent> loop) {
    this.context = context;
    this.listeners = listeners;
    this.quiescence = quiescence;
    this.loop = loop;
    timeoutNanos = context.settings().electionTimeout().toNanos();
  }

  // ---- the event loop

  void publish(Driver driver, Health health) {
    published = driver.status(published, health);
    markActive();
    listeners.update(driver.leadershipTerm(), published);
  }

  void markActive() {
    activeAt = nanoTime();
  }

  NodeStatus published() {
    return published;
  }

  /**
   * The version of the state machine becomes active soon after the first election of a new cluster.
   * Callers of {@code ready()} wait for it, unless the leader is an election timeout old.
   */
  void completeReady(boolean isLeaderOld) {
    boolean isActive = context.applier().replica().version() >= context.settings().version();
    if (published.ready().ok() && (isActive || isLeaderOld)) {
      context.measurements().onReady();
      ready.complete(null);
    } else if (published.health().state() == State.OUTDATED
        || published.health().state() == State.DIVERGED) {
      ready.completeExceptionally(new NotExecutedException(published.health().problem()));
    } else if (published.health().state() == State.HALTED) {
      CompletableFuture<Void> waiting = ready;
      ready = new IsolatedFuture<>(); // a halt can end
      waiting.completeExceptionally(new NotExecutedException(published.health().problem()));
    }
  }

  /** Returns the event that fails the node after {@link #failWith}, otherwise null. */
  LoopEvent.Failed failure() {
    Throwable thrown = error;
    if (thrown == null) {
      return null;
    }
    String problem =
        thrown instanceof Error
            ? "an error has ended the node: " + thrown + ". Restart the process"
            : "internal error, please report: " + thrown;
    return new LoopEvent.Failed(problem, thrown);
  }

  // ---- other threads

  /** Fails the node. This is the last handler of its threads, so it must not allocate. */
  public void failWith(Throwable thrown) {
    if (error == null) {
      error = thrown;
    }
  }

  /** Returns the published status, unless an error or a silence has made it obsolete. */
  public NodeStatus current() {
    Health health = unpublishedHealth();
    return health == null ? published : statusWith(health);
  }

  private NodeStatus statusWith(Health health) {
    return StoppedDriver.forNow(context, health).status(published, health);
  }

  private Health unpublishedHealth() {
    if (published.role() == Role.STOPPED) {
      return null;
    } else if (error != null) {
      return new Health(State.FAILED, failure().problem());
    }
    long silence = quiescence.isQuiescent() ? loop.silentNanos() : nanoTime() - activeAt;
    if (silence <= SILENT * timeoutNanos) {
      return null;
    }
    boolean hasStopped = silence > STOPPED * Math.max(timeoutNanos, TimeUnit.SECONDS.toNanos(1));
    Condition condition = hasStopped ? Condition.LOOP_STOPPED : Condition.LOOP_SILENT;
    return new Health(State.BLOCKED, "", List.of(new Problem(condition, SILENCE)));
  }

  /**
   * Ends the leadership for the listeners, and old sessions, while the event loop is silent,
   * because other nodes have taken over by then. Called periodically.
   */
  void runWatchdog() {
    Health health = unpublishedHealth();
    if (health != null) {
      listeners.update(0, statusWith(health));
      context.sessions().endUnconfirmed();
      loop.wakeReader(); // a quiescent node has no ticks
    }
    logLastingSilence(health);
  }

  /** After a pause of the whole process, the event loop resumes at once, and logs the pause. */
  private synchronized void logLastingSilence(Health health) {
    if (health == null || health.state() != State.BLOCKED) {
      silenceSeenAt = null;
    } else if (silenceSeenAt == null || activeAt - silenceSeenAt >= 0) {
      silenceSeenAt = nanoTime();
      isSilenceLogged = false;
    } else if (!isSilenceLogged && nanoTime() - silenceSeenAt >= timeoutNanos) {
      isSilenceLogged = true;
      context.events().warn(Kind.PAUSE, health.problem());
    }
  }

  private long nanoTime() {
    return context.settings().environment().nanoTime();
  }
}
