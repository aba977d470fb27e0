package io.balsa.raft.coordination;

import java.lang.ref.WeakReference;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The grants that belong to a thread: those of its running tasks, and those that it owns through
 * {@link ClusterLock#asLock}. Other grants can pass from thread to thread, so their loss refuses no
 * write.
 */
final class ThreadGrants {
  private final ThreadLocal<@Nullable Set<Grant>> ofThread = new ThreadLocal<>();

  /** The outermost grant that a thread has acquired itself. Weak, because nothing removes it. */
  private final ThreadLocal<@Nullable WeakReference<Grant>> acquired = new ThreadLocal<>();

  void onAcquired(Grant grant) {
    if (acquired() == null) {
      acquired.set(new WeakReference<>(grant));
    }
  }

  /** Returns a valid grant that the current thread has acquired, and probably still works for. */
  @Nullable Grant acquired() {
    WeakReference<Grant> reference = acquired.get();
    Grant grant = reference == null ? null : reference.get();
    return grant != null && grant.isValid() ? grant : null;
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
   * @throws IllegalStateException if the thread itself holds all permits
   */
  void checkMayWait(String lock, int permits) {
    Set<Grant> grants = ofThread.get();
    if (grants != null
        && grants.stream().filter(g -> g.claim.lock().equals(lock) && g.claim.isExclusive()).count()
            >= permits) {
      throw new IllegalStateException(
          ("this thread already holds %s, and would wait for itself. Pass the grant on, or use"
                  + " asLock() in both places, which is reentrant")
              .formatted(Grant.printable(lock)));
    }
  }
}
