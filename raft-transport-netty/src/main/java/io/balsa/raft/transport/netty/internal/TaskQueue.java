package io.balsa.raft.transport.netty.internal;

import java.time.Duration;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;

/**
 * The tasks of an event loop. If there are always more tasks, the event loop reads its sockets once
 * in a millisecond. With the queue of Netty, it would read them once in a second, so that
 * heartbeats and handshakes would time out under load.
 */
final class TaskQueue extends ConcurrentLinkedQueue<Runnable> {
  private static final long serialVersionUID = 1;
  private static final long MAX_TURN = Duration.ofMillis(1).toNanos();

  private final transient BooleanSupplier isEnding;
  private final transient BooleanSupplier hasEnded;

  /** Whether the event loop has read its sockets since the last task. */
  private boolean isNewTurn = true;

  private long turnStart;

  /**
   * Creates an empty queue.
   *
   * @param isEnding whether the event loop runs its last tasks, without sockets
   * @param hasEnded whether the event loop runs no more tasks
   */
  TaskQueue(BooleanSupplier isEnding, BooleanSupplier hasEnded) {
    this.hasEnded = hasEnded;
    this.isEnding = isEnding;
  }

  /** Returns a task that the event loop has left, or null. */
  Runnable pollLeft() {
    return super.poll();
  }

  /** Returns the next task. Returns null if there is none, or the sockets are next. */
  @Override
  public Runnable poll() {
    if (hasEnded.getAsBoolean()) {
      return null; // Netty would discard the task
    }
    long now = System.nanoTime();
    if (isNewTurn) {
      turnStart = now;
    }
    boolean isOver = now - turnStart > MAX_TURN && !isEnding.getAsBoolean();
    Runnable task = isOver ? null : super.poll();
    isNewTurn = task == null;
    return task;
  }
}
