package io.balsa.raft.transport.netty.internal;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds platform threads that keep waiting for a monitor of the library. If Java loses the virtual
 * thread that is next in line for a monitor, it never wakes the others. Not thread-safe.
 */
final class BlockedThreads {
  static final int CHECKS_UNTIL_FOUND = 10;

  private static final String LIBRARY = "io.balsa.raft.";

  /** The number of checks in a row that have found each thread blocked. */
  private Map<Thread, Integer> blocked = new HashMap<>();

  /** Returns a thread of the group or its subgroups that this and the latest checks found. */
  @Nullable Thread check(ThreadGroup group) {
    Thread[] threads = new Thread[group.activeCount()];
    int count = group.enumerate(threads);
    Map<Thread, Integer> before = blocked;
    blocked = new HashMap<>();
    Thread found = null;
    for (int i = 0; i < count; i++) {
      Thread thread = threads[i];
      if (thread.getState() == Thread.State.BLOCKED) {
        int checks = before.getOrDefault(thread, 0) + 1;
        if (checks >= CHECKS_UNTIL_FOUND && found == null) { // only then, as stacks are expensive
          found = isInLibrary(thread) ? thread : null;
          checks = found == null ? 0 : checks;
        }
        blocked.put(thread, checks);
      }
    }
    return found;
  }

  private static boolean isInLibrary(Thread thread) {
    StackTraceElement[] stack = thread.getStackTrace();
    return stack.length > 0 && stack[0].getClassName().startsWith(LIBRARY);
  }
}
