package io.balsa.raft.transport.netty.concurrent;

import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Runs each call that may block on its own thread, up to a limit. Idle threads end. */
public final class BlockingCalls extends ThreadPoolExecutor {
  private static final long MAX_IDLE_SECONDS = 2;

  public BlockingCalls(ThreadFactory factory, int threads) {
    super(
        threads, threads, MAX_IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), factory);
    allowCoreThreadTimeOut(true);
  }
}
