package io.balsa.raft.internal.session;

import io.balsa.raft.internal.support.ByteBudget;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.SequencedMap;
import java.util.SequencedSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the results of commands in case their sessions repeat them. All groups of a process share
 * one instance. Thread-safe.
 *
 * <p>Above the limit, the oldest results are dropped, whichever group they belong to, because a
 * repetition concerns a recent command. That also removes the results of a table that is no longer
 * used. Large results leave half of the room to small ones, because each could displace those of
 * many sessions.
 */
@NullMarked
public final class KeptResults {
  /** The memory of a result without its bytes. */
  private static final int OVERHEAD = 64;

  private record Key(Share share, long session, long sequence) {
    /** Consecutive commands use neighboring places of the table, which share cache lines. */
    @Override
    public int hashCode() {
      return (int) (share.hashCode() + session * 0x9E3779B9L + sequence);
    }
  }

  private final long limit;
  private final SequencedMap<Key, byte[]> results = new LinkedHashMap<>();
  private long bytes;

  /** The commands with large results, the oldest first, and the size of these results. */
  private final SequencedSet<Key> largeResults = new LinkedHashSet<>();

  private long largeBytes;

  public KeptResults(long limit) {
    this.limit = limit;
  }

  Share share() {
    return new Share();
  }

  synchronized long bytes() {
    return bytes;
  }

  private synchronized void put(Key key, byte[] result) {
    long size = sizeOf(result);
    if (size > limit) {
      return; // it would displace others, and then be dropped itself
    }
    results.put(key, result);
    bytes += size;
    if (result.length > ByteBudget.SMALL_RESULT) {
      largeResults.add(key);
      largeBytes += size;
    }
    while (bytes > limit) {
      remove((largeBytes > limit / 2 ? largeResults : results.sequencedKeySet()).getFirst());
    }
  }

  private synchronized byte @Nullable [] get(Key key) {
    return results.get(key);
  }

  private void remove(Key key) {
    byte[] result = results.remove(key);
    if (result != null) {
      bytes -= sizeOf(result);
      if (result.length > ByteBudget.SMALL_RESULT) {
        largeResults.remove(key);
        largeBytes -= sizeOf(result);
      }
    }
  }

  private static long sizeOf(byte[] result) {
    return (long) OVERHEAD + result.length;
  }

  /** The results of one {@link SessionTable}, each as a {@link SessionResponse}. */
  final class Share {
    void keep(long session, long sequence, byte[] result) {
      put(new Key(this, session, sequence), result);
    }

    byte @Nullable [] find(long session, long sequence) {
      return get(new Key(this, session, sequence));
    }

    /** Drops the results from one sequence number up to another, which stays. */
    void drop(long session, long from, long to) {
      synchronized (KeptResults.this) {
        for (long sequence = from; sequence < to; sequence++) {
          remove(new Key(this, session, sequence));
        }
      }
    }
  }
}
