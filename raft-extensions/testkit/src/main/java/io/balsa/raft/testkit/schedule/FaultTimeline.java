package io.balsa.raft.testkit.schedule;

import io.balsa.raft.model.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** The faults, downtimes and leaders of a run, for the report of a failure. */
public final class FaultTimeline {
  private static final int MAX_LINES = 40;
  private static final long INSTANT = -1;

  private record Line(long from, long until, String node, String event) {
    @Override
    public String toString() {
      String end = until == INSTANT ? "" : seconds(until);
      return String.format("%10s %10s  %-6s  %s", seconds(from), end, node, event);
    }
  }

  private final Timeline timeline;
  private final List<Line> lines = new ArrayList<>();
  private final Map<NodeId, Long> downSince = new TreeMap<>();
  private long end = INSTANT;

  public FaultTimeline(Timeline timeline) {
    this.timeline = timeline;
  }

  /** Formats virtual time. */
  public static String seconds(long nanos) {
    return String.format(Locale.ROOT, "%.3f", nanos / 1e9);
  }

  /** Called before a fault is injected. */
  public void begin() {
    end = INSTANT;
  }

  /** The fault that is being injected lasts at least until this time. */
  public void lastsUntil(long time) {
    end = Math.max(end, time);
  }

  /** Called after a fault has been injected. */
  public void injected(Fault fault, NodeId target) {
    String node =
        switch (fault) {
          case PARTITION, PARTIAL_PARTITION, STAGGERED_PARTITIONS, POWER_LOSS_OF_ALL_HOSTS -> "all";
          default -> fault.category() == Fault.Category.SCENARIO ? "leader" : target.toString();
        };
    lines.add(new Line(timeline.now(), end, node, fault.toString()));
    end = INSTANT;
  }

  public void leads(NodeId node, long term) {
    lines.add(new Line(timeline.now(), INSTANT, node.toString(), "leader of term " + term));
  }

  public void stopped(NodeId node) {
    downSince.put(node, timeline.now());
  }

  public void started(NodeId node) {
    Long since = downSince.remove(node);
    if (since != null) {
      lines.add(new Line(since, timeline.now(), node.toString(), "down"));
    }
  }

  /** Returns the last lines in the order of their start. */
  @Override
  public String toString() {
    List<Line> all = new ArrayList<>(lines);
    downSince.forEach((id, since) -> all.add(new Line(since, INSTANT, id.toString(), "down")));
    all.sort(Comparator.comparingLong(Line::from));
    int omitted = Math.max(0, all.size() - MAX_LINES);
    StringBuilder s = new StringBuilder();
    s.append(String.format("%10s %10s  %-6s  %s%n", "from", "until", "node", "event"));
    if (omitted > 0) {
      s.append(String.format("%10s (%d earlier events)%n", "…", omitted));
    }
    all.subList(omitted, all.size()).forEach(line -> s.append(line).append('\n'));
    return s.toString();
  }
}
