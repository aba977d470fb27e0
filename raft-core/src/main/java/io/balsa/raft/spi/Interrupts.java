package io.balsa.raft.spi;

import org.jspecify.annotations.Nullable;

/**
 * Interrupts threads that run code of the service. Thread-safe.
 *
 * <p>{@link Thread#interrupt} closes the channel that the thread uses, and waits for the end of its
 * call. So an interrupt blocks as long as a disk or a network file system hangs.
 */
public final class Interrupts {
  /** Constants, because the first use of a class or literal needs memory. */
  private static final Thread.State MAY_USE_CHANNEL = Thread.State.RUNNABLE;

  private static final String NAME = String.valueOf("balsa-interrupt");

  private Interrupts() {}

  /** Loads this class, which may be impossible after a fault. */
  public static void prepare() {}

  /**
   * Runs an action that interrupts a thread: at once if it cannot block, otherwise {@linkplain
   * #sendElsewhere on a new thread}.
   *
   * @param target the thread, or null if the action interrupts none
   * @param interrupt the action
   */
  public static void send(@Nullable Thread target, Runnable interrupt) {
    if (target == null
        || target == Thread.currentThread()
        || target.getState() != MAY_USE_CHANNEL) {
      interrupt.run();
    } else {
      sendElsewhere(interrupt);
    }
  }

  /**
   * Runs an action that interrupts threads on a new thread. If no thread can start, the caller runs
   * the action, and may block.
   *
   * @param interrupt the action
   */
  public static void sendElsewhere(Runnable interrupt) {
    try {
      Thread thread = new Thread(null, interrupt, NAME, 0, false);
      thread.setDaemon(true);
      thread.start();
    } catch (Throwable e) { // no memory or no thread is left
      interrupt.run();
    }
  }
}
