package io.balsa.raft.internal.apply;

import io.balsa.raft.RaftException;
import io.balsa.raft.internal.request.ReadRequest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Queries that wait for a change of their topic. The apply thread adds a query in the same step in
 * which the query returned null, so no change is missed.
 *
 * <ul>
 *   <li>Thread-safe, because the event loop removes expired queries and ends the others, even while
 *       the state machine blocks.
 * </ul>
 */
public final class WaitingQueries {
  static final int MAX = 1 << 14;

  private static final String FULL =
      "this node already has " + MAX + " waiting queries, which is the limit";

  private final Map<String, List<ReadRequest.When<?>>> byTopic = new LinkedHashMap<>();
  private int size;
  private RaftException closed;

  /** Adds a query, or fails it if the node is closed or has too many. */
  void add(ReadRequest.When<?> query) {
    RaftException refusal;
    synchronized (this) {
      refusal = closed;
      if (closed == null && size < MAX) {
        size++;
        byTopic.computeIfAbsent(query.topic, topic -> new ArrayList<>(1)).add(query);
        return;
      }
    }
    if (refusal != null) {
      query.failed(refusal);
    } else {
      query.refuse(FULL);
    }
  }

  /** Removes and returns the queries that wait for a topic. */
  synchronized List<ReadRequest.When<?>> take(String topic) {
    List<ReadRequest.When<?>> taken = byTopic.remove(topic);
    size -= taken == null ? 0 : taken.size();
    return taken == null ? List.of() : taken;
  }

  /** Removes and returns all queries. */
  synchronized List<ReadRequest.When<?>> takeAll() {
    List<ReadRequest.When<?>> taken = new ArrayList<>(size);
    byTopic.values().forEach(taken::addAll);
    byTopic.clear();
    size = 0;
    return taken;
  }

  /** Removes the queries whose callers no longer wait, or wait until now. */
  public synchronized void removeExpired(long nanoTime) {
    if (size > 0) {
      for (List<ReadRequest.When<?>> queries : byTopic.values()) {
        queries.removeIf(query -> query.future.isDone() || query.future.isExpired(nanoTime));
      }
      byTopic.values().removeIf(List::isEmpty);
      size = byTopic.values().stream().mapToInt(List::size).sum();
    }
  }

  /** Fails all queries, and those that are added later. */
  public void close(RaftException why) {
    synchronized (this) {
      closed = why;
    }
    takeAll().forEach(query -> query.failed(why));
  }
}
