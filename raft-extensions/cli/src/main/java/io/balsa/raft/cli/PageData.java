package io.balsa.raft.cli;

import io.balsa.raft.cli.explain.ClusterHistory;
import io.balsa.raft.cli.explain.EventCause;
import io.balsa.raft.cli.explain.LeaderChange;
import io.balsa.raft.cli.explain.MemberState;
import io.balsa.raft.cli.view.ClusterView;
import io.balsa.raft.cli.view.ClusterWatch;
import io.balsa.raft.cli.view.NodeWatch;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.Role;
import io.balsa.raft.status.LatencyHistogram;
import io.balsa.raft.status.NodeEvent;
import io.balsa.raft.status.NodeMetrics;
import io.balsa.raft.status.NodeStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/** Describes a cluster for the page of {@code balsa ui}, as objects that become JSON. */
final class PageData {
  static final String NO_RESPONSE = "no node responds. Start the nodes, or check their addresses";

  private static final int LEADERS = 8;
  private static final int EVENTS = 60;

  /** An event with the node that recorded it. */
  private record Line(NodeId node, NodeEvent event) {
    /** Returns a text that identifies the event as long as the node keeps it. */
    String id() {
      return node
          + "-"
          + event.time().toEpochMilli()
          + "-"
          + Integer.toHexString(event.text().hashCode());
    }
  }

  private final ClusterWatch watch;
  private final boolean isConnecting;
  private final ClusterView cluster;
  private final ClusterHistory history;

  /** The events of all nodes, the latest first. */
  private final List<Line> events = new ArrayList<>();

  PageData(ClusterWatch watch) {
    this.watch = watch;
    isConnecting = watch.isConnecting(); // first, so that the view has the awaited responses
    cluster = watch.view();
    history = cluster.history();
    history.events().forEach((id, all) -> all.forEach(event -> events.add(new Line(id, event))));
    events.sort(Comparator.comparing((Line line) -> line.event.time()).reversed());
  }

  boolean hasResponse() {
    return !cluster.nodes().isEmpty();
  }

  Map<String, Object> cluster() {
    Map<String, Object> data = new LinkedHashMap<>();
    if (isConnecting) {
      data.put("verdict", "connecting…");
      data.put("problems", List.of("Not all nodes have responded yet"));
      return data;
    } else if (cluster.configuration().members().isEmpty() && cluster.nodes().isEmpty()) {
      data.put("verdict", NO_RESPONSE);
      data.put("problems", List.of(watch.problems()));
      return data;
    }
    NodeId leader = cluster.leaderId();
    data.put("verdict", cluster.verdict());
    data.put("problems", cluster.problems());
    data.put("warnings", cluster.warnings());
    data.put("leader", leader == null ? null : leader.value());
    data.put("voters", cluster.configuration().voters().size());
    data.put("members", cluster.configuration().members().stream().map(this::member).toList());
    data.put("latency", leader == null ? null : latency(leader));
    data.put("leaders", leaders());
    data.put("events", events.stream().limit(EVENTS).map(PageData::event).toList());
    return data;
  }

  /** Explains an event, or returns null if no node has it any more. */
  Map<String, Object> explain(String eventId) {
    return events.stream()
        .filter(line -> line.id().equals(eventId))
        .findFirst()
        .map(line -> ExplainCommand.json(EventCause.explain(history, line.node, line.event)))
        .orElse(null);
  }

  // ---- members

  private Map<String, Object> member(Member member) {
    NodeId id = member.id();
    Map<String, Object> data = new LinkedHashMap<>();
    data.put("id", id.value());
    data.put("address", member.address());
    data.put("isVoter", cluster.configuration().isVoter(id));
    NodeWatch known = watch.members().get(id);
    String silence = cluster.unreachable().getOrDefault(id, cluster.hidden().get(id));
    data.put("silence", silence);
    data.put("isHidden", cluster.hidden().containsKey(id));
    if (known != null) {
      NodeStatus status = known.status();
      data.put("ageMillis", known.ageMillis());
      data.put("role", status.role().name().toLowerCase(Locale.ROOT).replace('_', '-'));
      data.put("term", status.term());
      data.put("health", status.health().state());
      data.put("problem", status.health().problem());
      data.put("last", status.lastIndex());
      data.put("committed", status.commitIndex());
      data.put("applied", status.appliedIndex());
      data.put("snapshot", status.snapshotIndex());
      addRates(data, known.samples());
    }
    addReplication(data, id);
    return data;
  }

  /** Adds the committed entries in a second, and the time of a write to the disk. */
  private static void addRates(Map<String, Object> data, NodeWatch.Sample[] samples) {
    if (samples != null) {
      double seconds = (samples[1].nanoTime() - samples[0].nanoTime()) / 1e9;
      data.put("entries", (samples[1].commitIndex() - samples[0].commitIndex()) / seconds);
      LatencyHistogram fsync = recent(samples, NodeMetrics::fsync);
      data.put("diskMillis", fsync.count() == 0 ? null : millis(fsync));
    }
  }

  private void addReplication(Map<String, Object> data, NodeId id) {
    NodeStatus leader = cluster.leader();
    if (leader == null || leader.role() != Role.LEADER) {
      return;
    }
    for (NodeStatus.Follower follower : leader.followers()) {
      if (follower.id().equals(id)) {
        data.put("behind", MemberState.isLogKnown(follower) ? follower.behind() : null);
        data.put("replicationMillis", follower.replicationTime().toNanos() / 1e6);
      }
    }
  }

  // ---- latencies

  private static LatencyHistogram recent(
      NodeWatch.Sample[] samples, Function<NodeMetrics, LatencyHistogram> histogram) {
    return histogram.apply(samples[1].metrics()).since(histogram.apply(samples[0].metrics()));
  }

  private static double millis(LatencyHistogram histogram) {
    return histogram.mean().toNanos() / 1e6;
  }

  /** Returns the average time of the steps of a command in the last minute, or null. */
  private Map<String, Object> latency(NodeId leader) {
    NodeWatch known = watch.members().get(leader);
    NodeWatch.Sample[] samples = known == null ? null : known.samples();
    if (samples == null || recent(samples, NodeMetrics::apply).count() == 0) {
      return null;
    }
    double disk = millis(recent(samples, NodeMetrics::leaderDisk));
    Map<String, Object> steps = new LinkedHashMap<>();
    steps.put("queue", millis(recent(samples, NodeMetrics::queue)));
    steps.put("disk", disk);
    steps.put("replication", millis(recent(samples, NodeMetrics::replication)) - disk);
    steps.put("apply", millis(recent(samples, NodeMetrics::apply)));
    LatencyHistogram replication = recent(samples, NodeMetrics::replication);
    return Map.of(
        "steps",
        steps,
        "count",
        replication.count(),
        "slowest",
        replication.percentile(99).toNanos() / 1e6);
  }

  // ---- events

  private List<Object> leaders() {
    List<Object> leaders = new ArrayList<>();
    for (Map.Entry<Long, NodeId> leader : history.leaders().descendingMap().entrySet()) {
      if (leaders.size() < LEADERS) {
        Map<String, Object> data = new LinkedHashMap<>();
        data.put("term", leader.getKey());
        data.put("id", leader.getValue().value());
        data.put("time", begin(leader.getKey(), leader.getValue()));
        data.put("why", ExplainCommand.json(LeaderChange.explain(history, leader.getKey())));
        leaders.add(data);
      }
    }
    return leaders;
  }

  /** Returns the time at which the first node noticed a leader, on its own clock. */
  private Long begin(long term, NodeId leader) {
    return events.stream()
        .filter(line -> line.event.term() == term && leader.equals(line.event.leader()))
        .map(line -> line.event.time())
        .min(Comparator.naturalOrder())
        .map(Instant::toEpochMilli)
        .orElse(null);
  }

  private static Map<String, Object> event(Line line) {
    return Map.of(
        "id", line.id(),
        "time", line.event.time().toEpochMilli(),
        "node", line.node.value(),
        "text", line.event.text(),
        "isProblem", line.event.isProblem());
  }
}
