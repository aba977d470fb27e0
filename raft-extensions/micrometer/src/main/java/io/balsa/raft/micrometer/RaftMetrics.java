package io.balsa.raft.micrometer;

import io.balsa.raft.RaftNode;
import io.balsa.raft.model.Role;
import io.balsa.raft.status.LatencyHistogram;
import io.balsa.raft.status.NodeMetrics;
import io.balsa.raft.status.NodeMetrics.LeaderChanges;
import io.balsa.raft.status.NodeStatus;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.binder.BaseUnits;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the metrics of a node under names that begin with {@code balsa.raft}. Each meter has
 * the tag {@code node}.
 *
 * <pre>{@code
 * new RaftMetrics(node).bindTo(registry);
 * }</pre>
 *
 * <p>If the node is started again in the same process, bind the new node. Its meters replace those
 * of the closed node with the same id and tags. Otherwise, the meters of a closed node stay in the
 * registry, so use {@link HostMetrics} for groups that you create and delete at run time.
 */
public final class RaftMetrics implements MeterBinder {
  static final String PREFIX = "balsa.raft.";
  private static final List<Double> PERCENTILES = List.of(50.0, 99.0);

  private final RaftNode<?> node;
  private final Tags tags;

  /**
   * Creates the metrics of a node.
   *
   * @param node the node
   */
  public RaftMetrics(RaftNode<?> node) {
    this(node, Tags.empty());
  }

  /**
   * Creates the metrics of a node, with additional tags.
   *
   * @param node the node
   * @param tags for example the group, if the process has nodes of several groups. Give all nodes
   *     of a registry tags with the same keys: a node also replaces those with additional tags
   */
  public RaftMetrics(RaftNode<?> node, Iterable<Tag> tags) {
    this.node = Objects.requireNonNull(node, "node");
    this.tags = Tags.of(tags).and("node", node.status().id().value());
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    removeMeters(registry, PREFIX, tags); // a registry would keep those of an earlier node
    bindHealth(registry);
    bindStatus(registry);
    node.addListener(new FollowerMetrics(node, registry, tags));
    bindResources(registry);
    bindCounters(registry);
    latency(
        registry,
        "commit.time",
        "The time from the proposal of a command to its result",
        NodeMetrics::commit);
    latency(
        registry,
        "queue.time",
        "The time from the proposal of a command until the leader appends it to its log",
        NodeMetrics::queue);
    latency(registry, "fsync.time", "The time to write and sync log entries", NodeMetrics::fsync);
    latency(
        registry,
        "replication.time",
        "The time from the append of a command to the log until a quorum has it on disk",
        NodeMetrics::replication);
    latency(
        registry,
        "apply.time",
        "The time from the commit of a command to its execution",
        NodeMetrics::apply);
    reads(registry, "read", NodeMetrics::read);
    reads(registry, "leaseRead", NodeMetrics::leaseRead);
    reads(registry, "staleRead", NodeMetrics::staleRead);
    reads(registry, "readAfter", NodeMetrics::readAfter);
    latency(registry, "snapshot.time", "The time to write a snapshot", NodeMetrics::snapshot);
  }

  static void removeMeters(MeterRegistry registry, String prefix, Tags tags) {
    registry.getMeters().stream()
        .filter(meter -> meter.getId().getName().startsWith(prefix))
        .filter(meter -> meter.getId().getTags().containsAll(tags.stream().toList()))
        .forEach(registry::remove);
  }

  /** Returns the other constants of an enum, because only a tool sees those of later releases. */
  static <E extends Enum<E>> Set<E> known(E unknown) {
    return EnumSet.complementOf(EnumSet.of(unknown));
  }

  private void bindHealth(MeterRegistry registry) {
    for (NodeStatus.State state : known(NodeStatus.State.UNKNOWN)) {
      health(registry, "state", state, health -> health.state() == state);
    }
    for (NodeStatus.Condition condition : known(NodeStatus.Condition.UNKNOWN)) {
      health(registry, "condition", condition, health -> health.has(condition));
    }
  }

  private void health(
      MeterRegistry registry, String kind, Enum<?> value, Predicate<NodeStatus.Health> holds) {
    Gauge.builder(PREFIX + kind, node, n -> is(holds.test(n.status().health())))
        .description("1 if the node has this " + kind)
        .tags(tags.and(kind, value.name()))
        .register(registry);
  }

  private void bindStatus(MeterRegistry registry) {
    gauge(registry, "ready", "1 if the node can serve requests", null, s -> is(s.ready().ok()));
    gauge(
        registry,
        "safe.to.stop",
        "1 if the cluster stays available without the node",
        null,
        s -> is(s.safeToStop().ok()));
    gauge(
        registry,
        "has.leader",
        "1 if the node knows the leader",
        null,
        s -> is(s.leader() != null));
    gauge(registry, "is.leader", "1 if this node leads", null, s -> is(s.role() == Role.LEADER));
    gauge(registry, "term", "The latest term that the node knows", null, NodeStatus::term);
    gauge(registry, "index.last", "The index of the last log entry", null, NodeStatus::lastIndex);
    gauge(
        registry,
        "index.commit",
        "The index of the last committed entry",
        null,
        NodeStatus::commitIndex);
    gauge(
        registry,
        "index.applied",
        "The index of the last applied entry",
        null,
        NodeStatus::appliedIndex);
    gauge(
        registry,
        "index.snapshot",
        "The last index that the latest snapshot covers",
        null,
        NodeStatus::snapshotIndex);
    gauge(
        registry,
        "lag",
        "Committed entries that this node has not applied",
        "entries",
        s -> Math.max(0, Math.max(s.leaderCommitIndex(), s.commitIndex()) - s.appliedIndex()));
    TimeGauge.builder(
            PREFIX + "lag.time", node, TimeUnit.NANOSECONDS, n -> n.status().lag().toNanos())
        .description("The time until this node applies a committed entry")
        .tags(tags)
        .register(registry);
    gauge(
        registry,
        "requests.waiting",
        "The memory of requests that wait for a result",
        BaseUnits.BYTES,
        NodeStatus::pendingRequestBytes);
    gauge(
        registry,
        "apply.queue",
        "The size of committed entries that wait for the state machine",
        BaseUnits.BYTES,
        NodeStatus::applyQueueBytes);
  }

  private void bindResources(MeterRegistry registry) {
    resource(
        registry,
        "disk.free",
        "The free space on the disk of the log",
        BaseUnits.BYTES,
        r -> r.freeDiskBytes() < 0 ? Double.NaN : r.freeDiskBytes());
    resource(registry, "log.size", "The size of the log", BaseUnits.BYTES, r -> r.logBytes());
    resource(registry, "log.segments", "Files of the log", BaseUnits.FILES, r -> r.logSegments());
    resource(registry, "sessions", "Open sessions", BaseUnits.SESSIONS, r -> r.sessions());
    resource(registry, "clients", "Connected clients", BaseUnits.CONNECTIONS, r -> r.clients());
    resource(
        registry,
        "threads.busy",
        "Threads that run the state machine, a query or a callback",
        BaseUnits.THREADS,
        r -> r.busyThreads());
    TimeGauge.builder(
            PREFIX + "certificate.validity",
            node,
            TimeUnit.SECONDS,
            n -> secondsUntil(n.metrics().certificateExpiry()))
        .description("The time until the certificate of this node expires")
        .tags(tags)
        .register(registry);
  }

  private static double secondsUntil(@Nullable Instant end) {
    return end == null ? Double.NaN : Duration.between(Instant.now(), end).toSeconds();
  }

  private void bindCounters(MeterRegistry registry) {
    counter(registry, "elections", "Elections that this node started", NodeMetrics::elections);
    leaderChanges(registry, "start", LeaderChanges::start);
    leaderChanges(registry, "transfer", LeaderChanges::transfer);
    leaderChanges(registry, "connection", LeaderChanges::connection);
    leaderChanges(registry, "silence", LeaderChanges::silence);
    counter(
        registry,
        "storage.failures",
        "Failures of this node's storage",
        NodeMetrics::storageFailures);
    rejections(registry, "overload", NodeMetrics::rejectedRequests);
    rejections(registry, "no leader", NodeMetrics::requestsWithoutLeader);
    counter(
        registry,
        "requests.slow",
        "Requests that took longer than half an election timeout",
        NodeMetrics::slowRequests);
    counter(
        registry,
        "results.different",
        "Checkpoints at which this leader found different results on another node",
        NodeMetrics::differentResults);
    counter(
        registry,
        "commands.skipped",
        "Commands that threw an exception and were undone",
        NodeMetrics::skippedCommands);
  }

  private void leaderChanges(
      MeterRegistry registry, String reason, ToDoubleFunction<LeaderChanges> value) {
    counter(
        registry,
        "leader.changes",
        "How often this node became the leader",
        tags.and("reason", reason),
        metrics -> value.applyAsDouble(metrics.leaderChanges()));
  }

  private static int is(boolean condition) {
    return condition ? 1 : 0;
  }

  private void gauge(
      MeterRegistry registry,
      String name,
      String description,
      @Nullable String unit,
      ToDoubleFunction<NodeStatus> value) {
    Gauge.builder(PREFIX + name, node, n -> value.applyAsDouble(n.status()))
        .description(description)
        .baseUnit(unit)
        .tags(tags)
        .register(registry);
  }

  private void resource(
      MeterRegistry registry,
      String name,
      String description,
      String unit,
      ToDoubleFunction<NodeMetrics> value) {
    Gauge.builder(PREFIX + name, node, n -> value.applyAsDouble(n.metrics()))
        .description(description)
        .baseUnit(unit)
        .tags(tags)
        .register(registry);
  }

  private void rejections(
      MeterRegistry registry, String reason, ToDoubleFunction<NodeMetrics> value) {
    counter(
        registry,
        "requests.rejected",
        "Requests that were not executed",
        tags.and("reason", reason),
        value);
  }

  private void counter(
      MeterRegistry registry,
      String name,
      String description,
      ToDoubleFunction<NodeMetrics> value) {
    counter(registry, name, description, tags, value);
  }

  private void counter(
      MeterRegistry registry,
      String name,
      String description,
      Tags all,
      ToDoubleFunction<NodeMetrics> value) {
    FunctionCounter.builder(PREFIX + name, node, n -> value.applyAsDouble(n.metrics()))
        .description(description)
        .tags(all)
        .register(registry);
  }

  private void reads(
      MeterRegistry registry, String kind, Function<NodeMetrics, LatencyHistogram> histogram) {
    latency(
        registry,
        "read.time",
        "The time from the call of a read to its result",
        tags.and("kind", kind),
        histogram);
  }

  private void latency(
      MeterRegistry registry,
      String name,
      String description,
      Function<NodeMetrics, LatencyHistogram> histogram) {
    latency(registry, name, description, tags, histogram);
  }

  /** Registers the number and the sum of all durations, and percentiles of the recent ones. */
  private void latency(
      MeterRegistry registry,
      String name,
      String description,
      Tags all,
      Function<NodeMetrics, LatencyHistogram> histogram) {
    FunctionTimer.builder(
            PREFIX + name,
            node,
            n -> histogram.apply(n.metrics()).count(),
            n -> histogram.apply(n.metrics()).totalMicros(),
            TimeUnit.MICROSECONDS)
        .description(description)
        .tags(all)
        .register(registry);
    RecentLatency recent = new RecentLatency(registry.config().clock());
    for (double percent : PERCENTILES) {
      TimeGauge.builder(
              PREFIX + name + ".percentile",
              node,
              TimeUnit.NANOSECONDS,
              n -> recent.update(histogram.apply(n.metrics())).percentile(percent).toNanos())
          .description(description + ", in the last one to two minutes")
          .tags(all.and("phi", Double.toString(percent / 100)))
          .register(registry);
    }
  }
}
