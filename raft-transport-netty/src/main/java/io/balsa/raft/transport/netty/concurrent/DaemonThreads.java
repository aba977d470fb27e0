package io.balsa.raft.transport.netty.concurrent;

import io.balsa.raft.internal.support.IsolatedFuture;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;

/**
 * Creates daemon threads, which inherit neither the thread-locals nor the context class loader of
 * the thread that creates them.
 */
public final class DaemonThreads {
  private DaemonThreads() {}

  public static ThreadFactory named(String name) {
    return task -> {
      Thread thread = new Thread(null, task, name, 0, false);
      thread.setDaemon(true);
      thread.setContextClassLoader(DaemonThreads.class.getClassLoader());
      return thread;
    };
  }

  /** Returns a thread for Netty, without inherited thread-locals. */
  public static Thread ofEventLoop(String name, Runnable task) {
    Executor clean = create -> named(name).newThread(create).start();
    return new IsolatedFuture<Thread>()
        .completeAsync(() -> new FastThreadLocalThread(task, name), clean)
        .join();
  }
}
