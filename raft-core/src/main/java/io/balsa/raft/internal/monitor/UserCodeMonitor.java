package io.balsa.raft.internal.monitor;

import io.balsa.raft.internal.support.ThreadState;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

/**
 * Marks the calls of the state machine and of queries on the apply thread. The event loop sees from
 * it when a call does not return, and the thread's state is restored after each call. The apply
 * thread writes, and the event loop reads.
 */
public final class UserCodeMonitor {
  private final ClassLoader loader;
  private final BooleanSupplier waits;
  private ThreadState threadState;
  private String threadName;

  /** Needs no volatile, because a thread can only find itself here while it is in a call. */
  private Thread caller;

  private long index;

  /**
   * Written without a fence, which each command would pay for: no reader needs the latest value.
   */
  private final AtomicReference<String> running = new AtomicReference<>();

  private final AtomicLong finished = new AtomicLong();

  /** Whether the running call has read from its stream since the last tick. */
  private volatile boolean hasRead;

  /**
   * Confined to the event loop: the calls that had finished at the last tick, and the ticks since
   * the last change.
   */
  private long finishedAtLastTick;

  private long ticksBlocked;

  /**
   * Creates the monitor.
   *
   * @param loader the context class loader of all calls
   * @param waits returns whether calls wait for a thread
   */
  public UserCodeMonitor(ClassLoader loader, BooleanSupplier waits) {
    this.loader = loader;
    this.waits = waits;
  }

  /**
   * A call begins.
   *
   * @param call the called method, as a user knows it
   * @param atIndex the index of the entry, or that of the state
   */
  public void begin(String call, long atIndex) {
    Thread thread = Thread.currentThread();
    if (thread.getContextClassLoader() != loader) { // the groups of a host share threads
      thread.setContextClassLoader(loader);
    }
    if (threadState == null) {
      threadState = ThreadState.ofCurrentThread();
    }
    threadName = thread.getName();
    caller = thread;
    index = atIndex;
    running.setRelease(call);
  }

  /** Gives the running call the name of another method, and returns its previous name. */
  public String rename(String call) {
    return running.getAndSet(call);
  }

  public void end() {
    caller = null;
    running.setRelease(null);
    finished.setRelease(finished.getPlain() + 1);
    threadState.restore();
  }

  /** Returns a stream for the running call, which is not blocked while it reads. */
  public InputStream watch(InputStream stream) {
    return new FilterInputStream(stream) {
      @Override
      public int read() throws IOException {
        onRead();
        return in.read();
      }

      @Override
      public int read(byte[] bytes, int offset, int length) throws IOException {
        onRead();
        return in.read(bytes, offset, length);
      }
    };
  }

  private void onRead() {
    if (!hasRead) { // avoids a volatile write for each byte
      hasRead = true;
    }
  }

  /** Returns whether a call is running; thread-safe. */
  public boolean isBusy() {
    return running.get() != null;
  }

  /** Returns whether the calling thread is in a call; thread-safe. */
  public boolean isInCall() {
    return caller == Thread.currentThread();
  }

  /** Returns whether a call of this name is running; thread-safe. */
  public boolean isIn(String call) {
    return call.equals(running.get());
  }

  /** Called by the event loop. */
  public void tick(long ticks) {
    long now = finished.get();
    boolean isBlocked = now == finishedAtLastTick && (isBusy() || waits.getAsBoolean());
    ticksBlocked = isBlocked && !hasRead ? ticksBlocked + ticks : 0;
    finishedAtLastTick = now;
    hasRead = false;
  }

  /** Returns the number of ticks without progress of a call, although there is one to run. */
  public long ticksBlocked() {
    return ticksBlocked;
  }

  /** Returns the name of the thread that runs the current call. */
  public String threadName() {
    return threadName;
  }

  /**
   * Returns the call that is running, for example {@code apply at index 17}; null if there is none.
   */
  String running() {
    String call = running.get();
    return call == null ? null : call + " at index " + index;
  }
}
