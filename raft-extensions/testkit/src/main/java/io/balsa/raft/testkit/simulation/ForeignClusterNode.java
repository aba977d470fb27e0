package io.balsa.raft.testkit.simulation;

import io.balsa.raft.StateMachine;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.internal.protocol.ProcessId;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.testkit.schedule.RunParameters;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;

/**
 * A node of another cluster that uses addresses of this one, as after a copied configuration. It
 * may have the name of a node in this cluster. No node accepts it, and it displaces no member.
 */
final class ForeignClusterNode<M extends StateMachine> {
  private static final long PAUSE = RunParameters.SECOND / 5;

  private final SimulatedCluster<M> cluster;
  private final SplittableRandom random;
  private final ProcessId self;
  private final Packet identity;
  private final long end;

  ForeignClusterNode(SimulatedCluster<M> cluster, NodeId id, SplittableRandom random, long end) {
    this.cluster = cluster;
    this.random = random;
    this.end = end;
    self = new ProcessId(id, random.nextLong(1, Long.MAX_VALUE));
    Packet.HostedGroup node =
        new Packet.HostedGroup(
            SimulatedProcess.MAIN_GROUP, uuid(), uuid(), true, null, Packet.Standing.MEMBER, 0);
    identity = new Packet.HostedGroups(List.of(node), false);
  }

  private UUID uuid() {
    return new UUID(random.nextLong(), random.nextLong());
  }

  /** Connects to random hosts until the end time. */
  void sendMessages() {
    SimulatedHost<M> host = cluster.hosts().get(random.nextInt(cluster.hosts().size()));
    if (host.isUp()
        && !host.id().equals(self.node())
        && hasCluster(host.process().node().status())) {
      cluster.network().presentFromOutside(self, host.id(), identity, this::checkResponse);
    }
    long next = cluster.timeline().now() + random.nextLong(PAUSE);
    if (next < end) {
      cluster.timeline().at(next, this::sendMessages);
    }
  }

  /** A node without a log accepts any cluster, and an unfinished creation gives way to one. */
  private static boolean hasCluster(NodeStatus status) {
    return status.health().state() == NodeStatus.State.OK && !status.configuration().isFounding();
  }

  private void checkResponse(Packet response) {
    if (!(response instanceof Packet.HostedGroups m)
        || m.groups().stream().anyMatch(node -> node.accepted() != null)) {
      cluster.fail(new AssertionError("a node accepts a node of another cluster: " + response));
    }
  }
}
