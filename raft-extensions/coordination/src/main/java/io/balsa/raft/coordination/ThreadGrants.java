package io.balsa.raft.coordination;

import io.balsa.raft.internal.support.Text;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The grants that belong to a thread: those of its running tasks, and those that it owns through
 * {@link ClusterLock#asLock}. Other grants can pass from thread to thread: see {@link
 * AcquiredGrants}.
 */
final class ThreadGrants {
  private final ThreadLocal<@Nullable Set<Grant>> ofThread = new ThreadLocal<>();
  private final ThreadLocal<AcquiredGrants> acquired = ThreadLocal.withInitial(AcquiredGrants::new);

  /** Returns the grants that the current thread has acquired, in any way. */
  AcquiredGrants acquired() {
    return acquired.get();
  }

  void add(Grant grant) {
    Set<Grant> grants = ofThread.get();
    if (grants == null) {
      grants = new LinkedHashSet<>();
      ofThread.set(grants);
    }
    grants.add(grant);
  }

  void remove(Grant grant) {
    Set<Grant> grants = ofThread.get();
    if (grants != null && grants.remove(grant) && grants.isEmpty()) {
      ofThread.remove();
    }
  }

  /** Returns the grants of the current thread, also lost ones, unless their holder closed them. */
  List<Grant> unclosed() {
    Set<Grant> grants = ofThread.get();
    return grants == null ? List.of() : grants.stream().filter(g -> !g.claim.isClosed()).toList();
  }

  /**
   * Checks that the current thread may wait for a lock.
   *
   * @throws IllegalStateException if the thread itself holds all permits, without a time limit that
   *     would end the wait
   */
  void checkMayWait(String lock, int permits) {
    Set<Grant> grants = ofThread.get();
    if (grants != null
        && grants.stream()
                .filter(g ->
                    g.claim.lock().equals(lock) && g.claim.isExclusive() && !g.claim.hasTimeLimit())
                .count()
            >= permits) {
      throw new IllegalStateException(
          ("this thread already holds %s, and would wait for itself. Pass the grant on, or use"
                  + " asLock() in both places, which is reentrant")
              .formatted(Text.printable(lock)));
    }
  }
}
