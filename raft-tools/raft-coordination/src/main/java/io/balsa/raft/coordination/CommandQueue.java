package io.balsa.raft.coordination;

import java.util.ArrayDeque;
import java.util.LinkedList;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Limits the number of commands that a session has in flight. Further commands wait here in their
 * order, because the session would refuse them.
 */
final class CommandQueue {
  /**
   * Half of the numbers that a session can use at the same time, because a late result keeps all
   * later numbers in use.
   */
  static final int LIMIT = 128;

  /** An {@link ArrayDeque} loses its content if it has no memory to grow. */
  private final Queue<Runnable> waiting = new LinkedList<>();

  private int inFlight;
  private @Nullable Thread sending;

  /** Runs a task that sends a command, now or later. Call {@link #completed} after its result. */
  void add(Runnable command) {
    synchronized (this) {
      waiting.add(command);
    }
    send();
  }

  void completed() {
    synchronized (this) {
      inFlight--;
    }
    send();
  }

  /** Returns whether all commands have a result. */
  synchronized boolean isIdle() {
    return inFlight == 0 && waiting.isEmpty();
  }

  /** Returns whether all further commands wait for the current thread. */
  synchronized boolean isSendingThread() {
    return sending == Thread.currentThread();
  }

  /** One caller sends the commands of all, also of those that complete at once. */
  private void send() {
    Runnable next = next();
    while (next != null) {
      try {
        next.run();
      } finally {
        synchronized (this) {
          sending = null;
        }
      }
      next = next();
    }
  }

  private synchronized @Nullable Runnable next() {
    if (sending != null || inFlight >= LIMIT || waiting.isEmpty()) {
      return null;
    }
    Runnable next = waiting.remove(); // first, because the call can overflow the stack
    sending = Thread.currentThread();
    inFlight++;
    return next;
  }
}
