package io.balsa.raft.transport.netty.internal;

import io.balsa.raft.internal.environment.Runner;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Runs the event loop of a node on the thread of the transport. A packet therefore passes from the
 * socket to the algorithm, and back, without a context switch.
 *
 * <p>If the transport ends before the node, the thread continues, so that the requests of the node
 * still end.
 */
public final class ReactorRunner implements Runner {
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

  private final Reactor reactor;
  private final Duration period;
  private final LoopTask task;
  private volatile @Nullable Runnable poll;
  private volatile boolean stopped;
  private @Nullable Future<?> timer;

  /**
   * Creates a runner.
   *
   * @param period the longest time between two polls
   */
  public ReactorRunner(Reactor reactor, Duration period) {
    this.reactor = reactor;
    this.period = period;
    this.task = new LoopTask(reactor::execute, this::run);
  }

  @Override
  public void start(Runnable nodePoll) {
    poll = nodePoll;
    reactor.repeat(this::run, period); // throws if the transport is closed, so that the start fails
    reactor.whenEnded(this::continueWithoutConnections);
    task.request();
  }

  private void continueWithoutConnections() {
    if (!stopped) {
      reactor.execute(this::run);
      reactor.whenEnded(this::continueWithoutConnections);
    }
  }

  private void run() {
    Runnable started = poll;
    if (started != null && !stopped) {
      started.run();
    }
  }

  @Override
  public void wake() {
    task.request();
  }

  @Override
  public void wakeAfter(long nanos) {
    try {
      if (timer != null) {
        timer.cancel(false);
      }
      timer = reactor.schedule(this::run, Duration.ofNanos(nanos));
    } catch (RejectedExecutionException e) {
      timer = null; // the transport has ended, and continueWithoutConnections polls
    }
  }

  @Override
  public void stop() {
    if (poll == null) {
      return;
    }
    if (reactor.inLoop()) {
      reactor.execute(this::runLast);
    } else {
      reactor.call(this::runLast, STOP_TIMEOUT);
    }
  }

  private void runLast() {
    try {
      run();
    } finally {
      stopped = true;
    }
  }
}
