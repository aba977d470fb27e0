package io.balsa.raft.cli;

import io.balsa.raft.NotExecutedException;
import io.balsa.raft.cli.output.Confirmation;
import io.balsa.raft.cli.output.ExitCode;
import io.balsa.raft.cli.output.Output;
import io.balsa.raft.cli.view.Failures;
import io.balsa.raft.cli.view.GroupView;
import io.balsa.raft.cli.view.GroupView.Replica;
import io.balsa.raft.cli.view.HostConnections;
import io.balsa.raft.client.RaftAdmin;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.status.GroupSummary;
import io.balsa.raft.status.NodeStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Deletes one replica of a group, so that the leader creates it again. */
@Command(
    name = "rebuild",
    description = {
      "Deletes the replica of a group on one host, for example a corrupt one.",
      "If the host is a member, waits until it has a new replica from the leader.",
      "The other hosts in --nodes must have a leader and a majority of the group.",
      "Asks for a confirmation if the replica is not a member of their cluster."
    })
final class RebuildCommand implements Callable<Integer> {
  /** A large state takes long to copy. */
  private static final Duration LIMIT = Duration.ofMinutes(15);

  private static final long PAUSE_MILLIS = 200;

  @Mixin private Connection connection;
  @Mixin private Output output;
  @Mixin private Confirmation confirmation;

  @Parameters(index = "0", paramLabel = "GROUP", description = "Name of the group.")
  private String name;

  @Parameters(index = "1", paramLabel = "HOST", description = "Id of the host.")
  private NodeId host;

  @Override
  public Integer call() throws IOException, InterruptedException {
    try (HostConnections hosts = connection.openHosts()) {
      GroupView group = hosts.read().existingGroup(name);
      Replica replica = replica(group);
      GroupView others = checkedOthers(group);
      boolean isMember = others.configuration().member(host) != null;
      if (!isMember || group.clusters().areSeveral()) {
        confirmation.require(
            "The replica on %s has the members %s. It is not part of the cluster of %s, and its data is lost."
                .formatted(
                    host,
                    replica.summary().configuration().members(),
                    others.configuration().members()),
            name);
        connection.frozenNodes().forget(); // the user may have taken minutes
        checkedOthers(hosts.read().existingGroup(name));
      }
      RaftAdmin admin = hosts.group(replica.address(), name).onlyAt(host);
      admin.discardReplica().join();
      output.print(
          "deleted the replica of group %s on %s".formatted(name, host),
          Map.of("group", name, "host", host.value(), "deleted", true));
      return isMember ? awaitReplica(admin) : ExitCode.OK;
    }
  }

  private Replica replica(GroupView group) {
    Replica replica = group.replica(host);
    if (replica == null) {
      throw new IllegalArgumentException(
          "no host in --nodes has a replica of group %s as %s. The replicas are on %s"
              .formatted(name, host, group.replicas().stream().map(Replica::host).toList()));
    }
    return replica;
  }

  /** Returns the group without the replica, or throws if the group may need the replica. */
  private GroupView checkedOthers(GroupView group) {
    Replica replica = replica(group);
    GroupView others = group.without(replica);
    GroupSummary own = replica.summary();
    boolean isInOtherCluster =
        replica.cluster() != null && !replica.cluster().equals(others.configuration().clusterId());
    if (group.clusters().areSeveral() && (own.leader() != null || !isInOtherCluster)) {
      // Its leader would create the replica again.
      throw new NotExecutedException(group.clusters().problem());
    } else if (host.equals(own.leader())) {
      throw new NotExecutedException(
          "%s leads group %s. Run balsa leader transfer --group %s first"
              .formatted(host, name, name));
    } else if (others.replicas().isEmpty()) {
      throw new NotExecutedException(
          ("no other host in --nodes has group %s. Name all hosts. If the group was deleted, run"
                  + " balsa groups delete %s")
              .formatted(name, name));
    } else if (!others.hasWorkingMajority()) {
      throw new NotExecutedException(
          ("the other hosts in --nodes have no leader or no majority of group %s, so the replica on"
                  + " %s may be needed. Name all hosts with --nodes, and see balsa status --group %s")
              .formatted(name, host, name));
    }
    return others;
  }

  private int awaitReplica(RaftAdmin admin) throws InterruptedException {
    long end = System.nanoTime() + LIMIT.toNanos();
    String obstacle = obstacle(admin);
    while (obstacle != null && System.nanoTime() - end < 0) {
      Thread.sleep(PAUSE_MILLIS);
      obstacle = obstacle(admin);
    }
    output.print(
        obstacle == null
            ? "the new replica is ready"
            : "the new replica is not ready yet: %s. See balsa status --group %s"
                .formatted(obstacle, name),
        Map.of("group", name, "host", host.value(), "ready", obstacle == null));
    return obstacle == null ? ExitCode.OK : ExitCode.NO;
  }

  /** Returns why the new replica is not complete, or null. */
  private String obstacle(RaftAdmin admin) {
    try {
      NodeStatus status = admin.status().join();
      if (!status.ready().ok()) {
        return status.ready().reason();
      }
      boolean isBack =
          status.configuration().isSimple() && !status.configuration().isRejoining(host);
      return isBack ? null : "it does not vote yet";
    } catch (CompletionException e) {
      return Failures.failure(e).getMessage();
    }
  }
}
