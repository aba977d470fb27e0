package io.balsa.raft.internal.support;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A limited resource that clients share, for example places for connections, or memory. A client
 * gets more of it while more is free than the client would then have. So one careless program
 * leaves half of the resource to the others. Thread-safe.
 */
public final class Shares {
  private final String unit;
  private final Map<String, AtomicLong> taken = new ConcurrentHashMap<>();
  private final AtomicLong free;

  /**
   * Creates a resource that is free.
   *
   * @param size the size of the resource
   * @param unit the name of the unit in plural, for messages
   */
  public Shares(long size, String unit) {
    free = new AtomicLong(size);
    this.unit = unit;
  }

  /**
   * Takes a part of the resource, until {@link #release}.
   *
   * @param client the identity or the address of the client
   * @param amount the size of the part
   * @return null, or the reason for a refusal
   */
  public synchronized @Nullable String take(String client, long amount) {
    AtomicLong share = taken.get(client);
    long own = share == null ? 0 : share.get();
    long available = free.get();
    if (own + amount > available) {
      return "%s has %d %s, and gets no more because only %d are free"
          .formatted(client, own, unit, available);
    }
    if (share == null) {
      taken.put(client, new AtomicLong(amount));
    } else {
      share.addAndGet(amount);
    }
    free.addAndGet(-amount);
    return null;
  }

  /**
   * Returns a part of the resource.
   *
   * @param client the client that has taken it
   * @param amount the size of the part
   */
  public void release(String client, long amount) {
    free.addAndGet(amount);
    AtomicLong share = taken.get(client);
    if (share != null && share.addAndGet(-amount) == 0) {
      synchronized (this) { // only here: a busy client's requests begin and end on two threads
        if (share.get() == 0) {
          taken.remove(client, share);
        }
      }
    }
  }
}
