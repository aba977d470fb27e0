package io.balsa.raft.coordination;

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

  /**
   * A task that sends a command, and its place in a ring. The collections of the JDK either remove
   * elements slowly, or break if the stack overflows in them.
   */
  static final class Place {
    private final Runnable command;
    private Place previous = this;
    private Place next = this;

    Place(Runnable command) {
      this.command = command;
    }
  }

  /** Precedes the first waiting task, and follows the last one. */
  private final Place ring = new Place(() -> {});

  private int inFlight;
  private @Nullable Thread sending;

  /** Runs a task that sends a command, now or later. Call {@link #completed} after its result. */
  void add(Place place) {
    synchronized (this) {
      place.previous = ring.previous;
      place.next = ring;
      ring.previous.next = place;
      ring.previous = place;
    }
    send();
  }

  /** Removes a task, and returns false if it has begun. */
  synchronized boolean remove(Place place) {
    boolean waits = place.next != place;
    place.previous.next = place.next;
    place.next.previous = place.previous;
    place.previous = place;
    place.next = place;
    return waits;
  }

  void completed() {
    synchronized (this) {
      inFlight--;
    }
    send();
  }

  /** Returns whether all commands have a result. */
  synchronized boolean isIdle() {
    return inFlight == 0 && ring.next == ring;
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
    if (sending != null || inFlight >= LIMIT || ring.next == ring) {
      return null;
    }
    Place first = ring.next;
    Thread self = Thread.currentThread();
    remove(first); // the last call, because each call can overflow the stack
    sending = self;
    inFlight++;
    return first.command;
  }
}
