package io.balsa.raft.micrometer;

import static io.balsa.raft.micrometer.RaftMetrics.PREFIX;

import io.balsa.raft.RaftListener;
import io.balsa.raft.RaftNode;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.status.NodeStatus;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.binder.BaseUnits;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;

/**
 * Registers gauges for each other member. The gauges of followers have values on the leader only.
 */
final class FollowerMetrics implements RaftListener {
  private final RaftNode<?> node;
  private final MeterRegistry registry;
  private final Tags tags;
  private final Map<NodeId, List<Meter>> meters = new HashMap<>();

  FollowerMetrics(RaftNode<?> node, MeterRegistry registry, Tags tags) {
    this.node = node;
    this.registry = registry;
    this.tags = tags;
  }

  @Override
  public void configurationChanged(Configuration configuration) {
    for (Member member : configuration.members()) {
      if (!member.id().equals(node.status().id())) {
        meters.computeIfAbsent(member.id(), this::register);
      }
    }
    meters
        .entrySet()
        .removeIf(e -> {
          boolean isFormer = configuration.member(e.getKey()) == null;
          if (isFormer) {
            e.getValue().forEach(registry::remove);
          }
          return isFormer;
        });
  }

  private List<Meter> register(NodeId peer) {
    Tags ofPeer = tags.and("peer", peer.value());
    List<Meter> ofFollower = new ArrayList<>();
    for (NodeStatus.Replication state : RaftMetrics.known(NodeStatus.Replication.UNKNOWN)) {
      ofFollower.add(
          Gauge.builder(
                  PREFIX + "follower.state",
                  node,
                  n -> value(n, peer, f -> f.replication() == state ? 1 : 0))
              .description("1 if the leader sends the log to the follower in this way")
              .tags(ofPeer.and("state", state.name().toLowerCase(Locale.ROOT)))
              .register(registry));
    }
    Collections.addAll(
        ofFollower,
        Gauge.builder(PREFIX + "send.queue", node, n -> queued(n, peer))
            .description("The size of messages to the member that wait for the network")
            .baseUnit(BaseUnits.BYTES)
            .tags(ofPeer)
            .register(registry),
        Gauge.builder(PREFIX + "follower.lag", node, n -> value(n, peer, f -> f.behind()))
            .description("Entries that the follower's log is missing")
            .baseUnit("entries")
            .tags(ofPeer)
            .register(registry),
        Gauge.builder(
                PREFIX + "follower.lag.bytes", node, n -> value(n, peer, f -> f.behindBytes()))
            .description("The size of the entries that the follower's log is missing")
            .baseUnit(BaseUnits.BYTES)
            .tags(ofPeer)
            .register(registry),
        TimeGauge.builder(
                PREFIX + "follower.contact.age",
                node,
                TimeUnit.NANOSECONDS,
                n -> value(n, peer, f -> f.silence().toNanos()))
            .description("The time since the last response of the follower")
            .tags(ofPeer)
            .register(registry),
        TimeGauge.builder(
                PREFIX + "follower.replication.time",
                node,
                TimeUnit.NANOSECONDS,
                n -> value(n, peer, f -> f.replicationTime().toNanos()))
            .description("The average time until the follower has stored the entries of a message")
            .tags(ofPeer)
            .register(registry));
    return ofFollower;
  }

  private static double queued(RaftNode<?> sender, NodeId peer) {
    return sender.metrics().sendQueueBytes().getOrDefault(peer, 0L);
  }

  private static double value(
      RaftNode<?> leader, NodeId peer, ToDoubleFunction<NodeStatus.Follower> value) {
    return leader.status().followers().stream()
        .filter(f -> f.id().equals(peer))
        .mapToDouble(value)
        .findFirst()
        .orElse(Double.NaN);
  }
}
