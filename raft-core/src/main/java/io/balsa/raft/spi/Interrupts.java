package io.balsa.raft.spi;

import java.util.concurrent.Executor;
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

  /** Tests replace it. */
  static volatile Executor newThreads = Interrupts::startThread;

  private Interrupts() {}

  /** Loads this class, which may be impossible after a fault. */
  public static void prepare() {}

  /**
   * Runs an action that interrupts a thread: on a new thread if it may block, otherwise at once.
   *
   * @param target the thread, or null if the action interrupts none
   * @param interrupt the action
   * @return false if the action does not run, because the target is in a call of a file channel and
   *     no thread can start. The caller can try again later.
   */
  public static boolean trySend(@Nullable Thread target, Runnable interrupt) {
    if (target != null
        && target != Thread.currentThread()
        && target.getState() == MAY_USE_CHANNEL) {
      if (tryElsewhere(interrupt)) {
        return true;
      } else if (usesFileChannel(target)) {
        return false;
      }
    }
    interrupt.run();
    return true;
  }

  /**
   * Runs an action that interrupts threads on a new thread. If no thread can start, the caller runs
   * the action, and may block.
   *
   * @param interrupt the action
   */
  public static void sendElsewhere(Runnable interrupt) {
    if (!tryElsewhere(interrupt)) {
      interrupt.run();
    }
  }

  private static boolean tryElsewhere(Runnable interrupt) {
    try {
      newThreads.execute(interrupt);
      return true;
    } catch (Throwable e) { // no memory or no thread is left
      return false;
    }
  }

  private static void startThread(Runnable interrupt) {
    Thread thread = new Thread(null, interrupt, NAME, 0, false);
    thread.setDaemon(true);
    thread.start();
  }

  private static boolean usesFileChannel(Thread target) {
    try {
      for (StackTraceElement frame : target.getStackTrace()) {
        if (frame.getClassName().contains("FileChannel")) {
          return true;
        }
      }
      return false;
    } catch (Throwable e) { // no memory is left, and the task may be its only user
      return false;
    }
  }
}
