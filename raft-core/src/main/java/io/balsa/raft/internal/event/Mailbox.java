package io.balsa.raft.internal.event;

import io.balsa.raft.internal.environment.Runner;
import io.balsa.raft.internal.support.ByteBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * A queue from any thread to one reader.
 *
 * <ul>
 *   <li>Items arrive in the order in which they were put.
 *   <li>A closed mailbox accepts no items. The next {@link #take} returns those that it already
 *       contains.
 *   <li>Callers limit the memory of large items by a {@link ByteBudget}. The number of items that
 *       may be dropped is limited here.
 * </ul>
 */
public final class Mailbox<T> {
  private static final int MAX_SIZE = 1 << 17;

  private final Runner reader;

  /** Null without items, so that the writer finds a new list in the cache of its processor. */
  private List<T> items;

  private boolean closed;
  private boolean gathering;

  /** Confined to the reader: the items of {@link #drain}, and the position of the next one. */
  private List<T> batch = List.of();

  private int next;

  public Mailbox(Runner reader) {
    this.reader = reader;
  }

  /** Adds an item that must not be dropped. Returns false if the mailbox is closed. */
  public boolean put(T item) {
    return add(item, Integer.MAX_VALUE, false);
  }

  /**
   * Adds an item that must not be dropped. While the reader gathers such items, they wait until
   * another event wakes it. Returns false if the mailbox is closed.
   */
  public boolean putGathered(T item) {
    return add(item, Integer.MAX_VALUE, true);
  }

  /** Adds an item that may be dropped. Returns false if the mailbox is closed or full. */
  public boolean offer(T item) {
    return add(item, MAX_SIZE, false);
  }

  private boolean add(T item, int limit, boolean canWait) {
    boolean waits;
    synchronized (this) {
      if (closed || (items != null && items.size() >= limit)) {
        return false;
      }
      if (items == null) {
        items = new ArrayList<>(4);
      }
      items.add(item);
      waits = canWait && gathering;
    }
    if (!waits) {
      reader.wake();
    }
    return true;
  }

  /** Called by the reader, which must be sure that another event will wake it. */
  public void setGathering(boolean on) {
    if (gathering == on) {
      return;
    }
    boolean hasMissed;
    synchronized (this) {
      hasMissed = !on && items != null;
      gathering = on;
    }
    if (hasMissed) {
      reader.wake();
    }
  }

  /** Lets the reader poll although there is no new item. */
  public void wakeReader() {
    reader.wake();
  }

  /** Suspends the periodic polls of the reader until the next item; see {@link Runner#quiesce}. */
  public void quiesce(long nanos) {
    reader.quiesce(nanos);
  }

  /** Returns for how long the thread of a quiescent reader has been silent. */
  public long silentNanos() {
    return reader.silentNanos();
  }

  public synchronized boolean isEmpty() {
    return items == null;
  }

  public synchronized List<T> take() {
    List<T> taken = items == null ? List.of() : items;
    items = null;
    return taken;
  }

  /** Handles all waiting items. If the handler throws, the next call continues after that item. */
  public void drain(Consumer<T> handler) {
    finishBatch(handler);
    batch = take();
    finishBatch(handler);
  }

  private void finishBatch(Consumer<T> handler) {
    while (next < batch.size()) {
      handler.accept(batch.get(next++));
    }
    batch = List.of();
    next = 0;
  }

  public synchronized void close() {
    closed = true;
  }
}
