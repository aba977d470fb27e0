package io.balsa.raft.micrometer;

import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.model.Role;
import io.balsa.raft.model.Unstable;
import io.balsa.raft.status.NodeMetrics;
import io.balsa.raft.status.NodeStatus;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;

/**
 * Publishes the metrics of a host under names that begin with {@code balsa.host}. The number of
 * meters does not depend on the number of groups. Each meter has the tag {@code node}.
 *
 * <pre>{@code
 * new HostMetrics(host).bindTo(registry);
 * }</pre>
 *
 * <p>For the details of a single important group, also bind a {@link RaftMetrics} of its node, with
 * a tag for the group.
 */
@Unstable
public final class HostMetrics implements MeterBinder {
  private static final String PREFIX = "balsa.host.";

  private final RaftHost<?> host;
  private final Tags tags;

  /**
   * Creates the metrics of a host.
   *
   * @param host the host
   */
  public HostMetrics(RaftHost<?> host) {
    this.host = Objects.requireNonNull(host, "host");
    tags = Tags.of("node", host.id().value());
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    RaftMetrics.removeMeters(registry, PREFIX, tags);
    for (NodeStatus.State state : RaftMetrics.known(NodeStatus.State.UNKNOWN)) {
      health(registry, "state", state, status -> status.health().state() == state);
    }
    for (NodeStatus.Condition condition : RaftMetrics.known(NodeStatus.Condition.UNKNOWN)) {
      health(registry, "condition", condition, status -> status.health().has(condition));
    }
    groups(registry, "groups", "Open groups", status -> true);
    groups(
        registry,
        "groups.leading",
        "Groups whose leader is on this host",
        status -> status.role() == Role.LEADER);
    groups(
        registry,
        "groups.without.leader",
        "Groups whose node on this host knows no leader",
        status -> status.leader() == null);
    gauge(
        registry,
        "groups.not.ready",
        "Groups whose node on this host cannot serve requests, or did not start",
        h -> count(h, status -> !status.ready().ok()) + h.failedGroups().size());
    counter(
        registry,
        "elections",
        "Elections that the nodes of this host started",
        NodeMetrics::elections);
    counter(
        registry,
        "requests.rejected",
        "Requests that were not executed",
        metrics -> metrics.rejectedRequests() + metrics.requestsWithoutLeader());
    counter(
        registry,
        "requests.slow",
        "Requests that took longer than half an election timeout",
        NodeMetrics::slowRequests);
    counter(
        registry,
        "results.different",
        "Checkpoints at which a leader of this host found different results on another node",
        NodeMetrics::differentResults);
    counter(
        registry,
        "commands.skipped",
        "Commands that threw an exception and were undone",
        NodeMetrics::skippedCommands);
    GroupTotal commands = new GroupTotal(host, metrics -> metrics.commit().count());
    GroupTotal micros = new GroupTotal(host, metrics -> metrics.commit().totalMicros());
    FunctionTimer.builder(
            PREFIX + "commit.time",
            host,
            h -> commands.get(),
            h -> micros.get(),
            TimeUnit.MICROSECONDS)
        .description("The time from the proposal of a command to its result")
        .tags(tags)
        .register(registry);
  }

  private void health(
      MeterRegistry registry, String kind, Enum<?> value, Predicate<NodeStatus> holds) {
    Gauge.builder(PREFIX + kind, host, h -> count(h, holds))
        .description("Groups whose node on this host has this " + kind)
        .baseUnit("groups")
        .tags(tags.and(kind, value.name()))
        .register(registry);
  }

  private void groups(
      MeterRegistry registry, String name, String description, Predicate<NodeStatus> condition) {
    gauge(registry, name, description, h -> count(h, condition));
  }

  private static long count(RaftHost<?> host, Predicate<NodeStatus> condition) {
    return host.groups().values().stream().map(RaftNode::status).filter(condition).count();
  }

  private void gauge(
      MeterRegistry registry,
      String name,
      String description,
      ToDoubleFunction<RaftHost<?>> value) {
    Gauge.builder(PREFIX + name, host, value)
        .description(description)
        .baseUnit("groups")
        .tags(tags)
        .register(registry);
  }

  private void counter(
      MeterRegistry registry, String name, String description, ToLongFunction<NodeMetrics> value) {
    GroupTotal total = new GroupTotal(host, value);
    FunctionCounter.builder(PREFIX + name, host, h -> total.get())
        .description(description)
        .tags(tags)
        .register(registry);
  }
}
