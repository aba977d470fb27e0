package io.balsa.raft.internal.monitor;

import io.balsa.raft.internal.support.BackgroundLogger;
import io.balsa.raft.internal.value.NodeEventRecord;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.status.NodeEvent;
import io.balsa.raft.status.NodeEvent.Kind;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.event.Level;

/**
 * Logs the events of a node, and keeps the latest ones. Thread-safe.
 *
 * <ul>
 *   <li>A full history drops the oldest event of the most frequent kind. So frequent events do not
 *       displace rare ones.
 *   <li>An event that repeats the previous one of its kind is logged, but not kept.
 * </ul>
 */
public final class EventRecorder {
  private static final BackgroundLogger LOG = new BackgroundLogger(EventRecorder.class);
  public static final int CAPACITY = 1_000;

  private final String node;
  private final Supplier<Instant> clock;
  private final Predicate<String> permitsLine;
  private final Deque<NodeEvent> events = new ArrayDeque<>();
  private final Map<Kind, NodeEvent> latest = new EnumMap<>(Kind.class);
  private long term;
  private NodeId leader;

  /**
   * Creates an empty history.
   *
   * @param node the group and the node; all log lines begin with them
   * @param clock returns the wall clock
   * @param permitsLine returns whether a line of the level INFO or WARN keeps its level
   */
  public EventRecorder(String node, Supplier<Instant> clock, Predicate<String> permitsLine) {
    this.permitsLine = permitsLine;
    this.node = node;
    this.clock = clock;
  }

  /** Returns the events that are kept, the oldest first. */
  public synchronized List<NodeEvent> latest() {
    return List.copyOf(events);
  }

  /** Sets the term and the leader of the next events. */
  public synchronized void setTerm(long newTerm, NodeId newLeader) {
    term = newTerm;
    leader = newLeader;
  }

  public void logWithoutEvent(Level level, String text) {
    logWithoutEvent(level, text, null);
  }

  void logWithoutEvent(Level level, String text, Throwable cause) {
    LOG.log(permitsLine.test(text) ? level : Level.DEBUG, "{}: {}", node, text, cause);
  }

  /** Logs a line without an event. */
  void trace(String text) {
    LOG.debug("{}: {}", node, text);
  }

  public void debug(Kind kind, String text) {
    record(Level.DEBUG, kind, 0, 0, text, null);
  }

  public void info(Kind kind, String text) {
    record(Level.INFO, kind, 0, 0, text, null);
  }

  public void warn(Kind kind, String text) {
    record(Level.WARN, kind, 0, 0, text, null);
  }

  public void warn(Kind kind, String text, Throwable cause) {
    record(Level.WARN, kind, 0, 0, text, cause);
  }

  public void error(Kind kind, String text) {
    record(Level.ERROR, kind, 0, 0, text, null);
  }

  public void error(Kind kind, String text, Throwable cause) {
    record(Level.ERROR, kind, 0, 0, text, cause);
  }

  /** Records an event about a range of log indexes. */
  public void record(Level level, Kind kind, long firstIndex, long lastIndex, String text) {
    record(level, kind, firstIndex, lastIndex, text, null);
  }

  private void record(
      Level level, Kind kind, long firstIndex, long lastIndex, String text, Throwable cause) {
    boolean isLimited = (level == Level.INFO || level == Level.WARN) && !permitsLine.test(text);
    LOG.log(isLimited ? Level.DEBUG : level, "{}: {}", node, text, cause);
    boolean isProblem = level.toInt() >= Level.WARN.toInt();
    NodeEvent event;
    synchronized (this) {
      event =
          new NodeEventRecord(
              clock.get(), kind, isProblem, term, leader, firstIndex, lastIndex, text);
      keep(event);
    }
    JfrPublisher.publish(node, event);
  }

  private void keep(NodeEvent event) {
    NodeEvent before = latest.put(event.kind(), event);
    if (before != null && before.term() == event.term() && before.text().equals(event.text())) {
      return;
    }
    if (events.size() == CAPACITY) {
      removeOldest();
    }
    events.addLast(event);
  }

  private void removeOldest() {
    Map<Kind, Long> counts =
        events.stream().collect(Collectors.groupingBy(NodeEvent::kind, Collectors.counting()));
    Kind frequent = Collections.max(counts.entrySet(), Map.Entry.comparingByValue()).getKey();
    events.remove(events.stream().filter(e -> e.kind() == frequent).findFirst().orElseThrow());
  }
}
