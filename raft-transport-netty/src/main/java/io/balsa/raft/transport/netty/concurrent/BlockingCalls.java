package io.balsa.raft.transport.netty.concurrent;

import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Runs each call that may block on its own thread, up to a limit. Idle threads end, but one remains
 * after the first call: it runs the calls while the process can start no thread.
 */
public final class BlockingCalls extends ThreadPoolExecutor {
  private static final long MAX_IDLE_SECONDS = 2;

  private boolean hasKeptThread;

  public BlockingCalls(ThreadFactory factory, int threads) {
    super(
        threads, threads, MAX_IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), factory);
    allowCoreThreadTimeOut(true);
  }

  /** Starts the thread that remains, unless it runs. */
  public synchronized void start() {
    if (!hasKeptThread) {
      super.execute(this::runQueuedCalls);
      hasKeptThread = true;
    }
  }

  /** The call must not throw. */
  @Override
  public void execute(Runnable call) {
    start();
    try {
      super.execute(call);
    } catch (OutOfMemoryError e) { // no thread is left
      getQueue().add(call);
    }
  }

  private void runQueuedCalls() {
    while (!isShutdown()) {
      try {
        getQueue().take().run();
      } catch (InterruptedException | OutOfMemoryError e) {
        continue; // a call was cancelled, or the wait had no memory
      }
    }
  }
}
