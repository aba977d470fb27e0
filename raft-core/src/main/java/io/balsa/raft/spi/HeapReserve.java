package io.balsa.raft.spi;

import org.jspecify.annotations.Nullable;

/**
 * Memory for the log line and the status of a node that fails because the heap stays full.
 * Thread-safe.
 */
public final class HeapReserve {
  /** At least one region of the G1 collector, which needs a free region for each new object. */
  private static final int BYTES =
      (int) Math.min(32 << 20, Math.max(2 << 20, Runtime.getRuntime().maxMemory() / 1024));

  /** A constant, because the first use of a class needs memory. */
  private static final Class<?> SHORTAGE = OutOfMemoryError.class;

  private static volatile byte @Nullable [] reserve;

  private HeapReserve() {}

  /** Takes the reserve, unless the process has it or less than a quarter of the heap is free. */
  public static void take() {
    if (reserve == null && hasRoom()) {
      reserve = new byte[BYTES];
      releaseAfter(null); // the first call needs memory
    }
  }

  /**
   * Releases the reserve if a node or transport fails for lack of memory. Needs no memory.
   *
   * @param cause the cause of the failure, or null
   */
  public static void releaseAfter(@Nullable Throwable cause) {
    if (SHORTAGE.isInstance(cause)) {
      reserve = null;
    }
  }

  private static boolean hasRoom() {
    Runtime jvm = Runtime.getRuntime();
    return jvm.totalMemory() - jvm.freeMemory() < jvm.maxMemory() / 4 * 3;
  }
}
