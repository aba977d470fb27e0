package io.balsa.raft.transport.netty.concurrent;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Runs each call that may block on its own thread, up to a limit. Idle threads end.
 *
 * <p>A pool of a fixed size would start a thread for each call although others are idle, and the
 * event loop would wait for each start.
 */
public final class BlockingCalls extends ThreadPoolExecutor {
  private static final long MAX_IDLE_SECONDS = 2;

  private final int limit;
  private final Queue<Runnable> waiting = new ArrayDeque<>();
  private int running;

  public BlockingCalls(ThreadFactory factory, int limit) {
    super(
        0,
        Integer.MAX_VALUE,
        MAX_IDLE_SECONDS,
        TimeUnit.SECONDS,
        new SynchronousQueue<>(),
        factory);
    this.limit = limit;
  }

  @Override
  public synchronized void execute(Runnable call) {
    if (running < limit || isShutdown()) {
      super.execute(call);
      running++;
    } else {
      waiting.add(call);
    }
  }

  /** Starts the next waiting call. A shutdown drops these calls. */
  @Override
  protected synchronized void afterExecute(Runnable call, Throwable failure) {
    running--;
    if (!waiting.isEmpty() && !isShutdown()) {
      execute(waiting.remove());
    }
  }

  @Override
  public synchronized void shutdown() {
    super.shutdown();
  }

  @Override
  public List<Runnable> shutdownNow() {
    shutdown(); // with the lock, unlike the interrupts, which can block
    return super.shutdownNow();
  }
}
