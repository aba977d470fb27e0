package io.balsa.raft.internal.support;

import org.jspecify.annotations.Nullable;

/**
 * Interrupts threads that run application code. Thread-safe.
 *
 * <p>{@link Thread#interrupt} closes the channel that the thread uses, and waits for the end of its
 * call. So an interrupt blocks as long as a disk or a network file system hangs.
 */
public final class Interrupts {

  private Interrupts() {}

  /** Sets the interrupt status of this thread again, if the caller has cleared it. */
  public static void restore(boolean wasInterrupted) {
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Runs an action that interrupts a thread: on a new thread if it may block, otherwise at once.
   *
   * @param target the thread, or null if the action interrupts none
   * @param interrupt the action
   */
  public static void send(@Nullable Thread target, Runnable interrupt) {
    if (target != null
        && target != Thread.currentThread()
        && target.getState() == Thread.State.RUNNABLE) {
      sendAsync(interrupt);
    } else {
      interrupt.run();
    }
  }

  /**
   * Runs an action that interrupts threads on a new thread.
   *
   * @param interrupt the action
   */
  public static void sendAsync(Runnable interrupt) {
    Thread.ofPlatform()
        .daemon()
        .name("balsa-interrupt")
        .inheritInheritableThreadLocals(false)
        .start(interrupt);
  }
}
