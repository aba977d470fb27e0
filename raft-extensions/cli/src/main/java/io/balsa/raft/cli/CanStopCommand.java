package io.balsa.raft.cli;

import io.balsa.raft.RaftException;
import io.balsa.raft.cli.output.ExitCode;
import io.balsa.raft.cli.output.Output;
import io.balsa.raft.cli.view.ClusterView;
import io.balsa.raft.cli.view.Failures;
import io.balsa.raft.cli.view.HostConnections;
import io.balsa.raft.cli.view.HostsView;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.status.NodeStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Tells whether a node can be stopped. */
@Command(
    name = "can-stop",
    description = {
      "Tells whether the cluster stays available without a node.",
      "For a host with several groups, checks all its groups. Name all hosts with --nodes.",
      "The exit code is 0 for yes and 1 for no.",
      "Use this command before each step of a rolling restart."
    })
final class CanStopCommand implements Callable<Integer> {
  private static final long PAUSE_MILLIS = 200;

  @Mixin private Connection connection;
  @Mixin private Output output;

  @Parameters(
      paramLabel = "NODE",
      arity = "0..1",
      description = "Id of the node (default: the first node in --nodes that responds).")
  private NodeId node;

  @Option(
      names = "--wait",
      paramLabel = "SECONDS",
      description = "Wait for up to this time until the node can be stopped.")
  private long seconds;

  @Override
  public Integer call() throws InterruptedException {
    NodeId id = node == null ? first() : node;
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    NodeStatus.Check check = check(id);
    while (!check.ok() && System.nanoTime() - end < 0) {
      Thread.sleep(PAUSE_MILLIS);
      connection.frozenNodes().forget();
      check = check(id);
    }
    String chosen = node == null ? " (checked " + id + ")" : "";
    output.print(
        (check.ok() ? "yes: " : "no: ") + check.reason() + chosen,
        Map.of("node", id.value(), "canStop", check.ok(), "reason", check.reason()));
    return check.ok() ? ExitCode.OK : ExitCode.NO;
  }

  private NodeId first() {
    HostsView hosts = connection.overview();
    return hosts == null ? connection.status().id() : hosts.first();
  }

  private NodeStatus.Check check(NodeId id) {
    try {
      return checkClusterOrHosts(id);
    } catch (RaftException e) {
      if (Failures.isPermanent(e)) {
        throw e;
      }
      return new NodeStatus.Check(false, e.getMessage());
    }
  }

  private NodeStatus.Check checkClusterOrHosts(NodeId id) {
    HostsView overview = connection.overview();
    if (overview != null) {
      return overview.canStop(id);
    }
    try (HostConnections hosts = connection.openHosts()) {
      ClusterView cluster = ClusterReader.read(connection, hosts);
      NodeStatus.Check check = checkCluster(id, cluster);
      if (!check.ok() || connection.namedGroup() != null) {
        return check;
      }
      // The node may be missing in --nodes, and run further groups.
      HostsView all = hosts.read(List.copyOf(cluster.addresses().values()));
      return all.onlyGroup() != null && all.responds(id) ? check : all.canStop(id);
    }
  }

  private static NodeStatus.Check checkCluster(NodeId id, ClusterView cluster) {
    NodeStatus status = cluster.nodes().get(id);
    if (status != null) {
      return status.safeToStop().ok() ? confirm(id, cluster) : status.safeToStop();
    }
    cluster.requireMember(id);
    String reason = cluster.hidden().get(id);
    if (reason != null) {
      return new NodeStatus.Check(
          false, ClusterView.notReached(reason) + ". Add an address of " + id + " to --nodes");
    }
    return new NodeStatus.Check(false, id + " does not respond: " + cluster.unreachable().get(id));
  }

  /**
   * The leader knows only the logs of the others. Another node may have stopped a moment ago, or
   * its state machine may not work, for example after an upgrade to a wrong version. A node that is
   * not ready itself is no loss, and a restart may repair it.
   */
  private static NodeStatus.Check confirm(NodeId id, ClusterView cluster) {
    NodeStatus status = cluster.nodes().get(id);
    Map<NodeId, String> unavailable = new TreeMap<>();
    cluster.unreachable().keySet().forEach(other -> unavailable.put(other, "does not respond"));
    for (NodeStatus other : cluster.nodes().values()) {
      if (status.ready().ok() && !other.ready().ok()) {
        unavailable.put(other.id(), "is not ready: " + other.ready().reason());
      }
    }
    if (isAvailableWithout(id, cluster.configuration(), unavailable.keySet(), cluster::connects)) {
      return status.safeToStop();
    }
    List<String> reasons = new ArrayList<>();
    unavailable.forEach((other, reason) -> reasons.add(other + " " + reason));
    if (isAvailableWithout(id, cluster.configuration(), unavailable.keySet(), (from, to) -> true)) {
      reasons.add("the other voters do not reach each other. See balsa status");
    }
    return new NodeStatus.Check(
        false,
        "the cluster would have no majority without this node: " + String.join("; ", reasons));
  }

  /** Returns whether another voter can lead. A connection in one direction is enough for that. */
  static boolean isAvailableWithout(
      NodeId stopped,
      Configuration members,
      Set<NodeId> unavailable,
      BiPredicate<NodeId, NodeId> connects) {
    Predicate<NodeId> remains = id -> !id.equals(stopped) && !unavailable.contains(id);
    BiPredicate<NodeId, NodeId> linked =
        (a, b) -> a.equals(b) || connects.test(a, b) || connects.test(b, a);
    return !members.isVoter(stopped)
        || members.voters().stream()
            .map(Member::id)
            .filter(remains)
            .anyMatch(
                leader -> members.hasQuorum(id -> remains.test(id) && linked.test(leader, id)));
  }
}
