package io.balsa.raft.coordination;

import io.balsa.raft.CommandContext;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The topics that have changed lately, so that a process can wait for any number of locks and maps
 * with one query; see {@link WaitingReads}. This is no part of the replicated state: a replica
 * records topics only from the first query on, and tells a reader if it has missed some.
 *
 * <p>A <i>position</i> is the log index of a change, which means the same on all replicas. A state
 * that has not changed since its restore has a negative position, made from its digest.
 */
final class RecentTopics {
  /** The topic of the queries that wait for a change of any other topic. */
  static final String TOPIC = "topics";

  /** The position of a reader that knows nothing. */
  static final long START = Long.MAX_VALUE;

  static final int CAPACITY = 1 << 14;

  /**
   * The changes after a reader's position.
   *
   * @param position the reader's new position
   * @param topics the hash codes of the topics, or null if any topic may have changed
   */
  record Changes(long position, @Nullable Set<Integer> topics) {}

  private long latest;

  /** A ring of changes, which is empty until the first query. */
  private long[] positions = {};

  private int[] topics = {};
  private long count;

  /** Wakes the queries that wait for a topic. */
  void changed(CommandContext context, String topic) {
    context.changed(topic);
    latest = context.index();
    if (count > 0) {
      add(topic.hashCode());
      context.changed(TOPIC);
    }
  }

  private void add(int topic) {
    int slot = (int) (count++ % CAPACITY);
    positions[slot] = latest;
    topics[slot] = topic;
  }

  void restored(long digest) {
    latest = digest | Long.MIN_VALUE;
    count = 0;
  }

  /** Returns the changes after a position, or null if there are none. */
  @Nullable Changes after(long position) {
    if (count == 0) {
      positions = new long[CAPACITY];
      topics = new int[CAPACITY];
      add(0); // marks the position from which on the ring is complete
    }
    if (position == latest) {
      return null;
    }
    Set<Integer> changed = new HashSet<>();
    for (long i = count - 1; i >= Math.max(0, count - CAPACITY); i--) {
      int slot = (int) (i % CAPACITY);
      if (positions[slot] == position) {
        return new Changes(latest, changed);
      }
      changed.add(topics[slot]);
    }
    return new Changes(latest, null);
  }
}
