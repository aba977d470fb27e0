package io.balsa.raft.cli;

import io.balsa.raft.RaftException;
import io.balsa.raft.cli.explain.MemberState;
import io.balsa.raft.cli.output.ExitCode;
import io.balsa.raft.cli.output.Output;
import io.balsa.raft.cli.view.ClusterView;
import io.balsa.raft.cli.view.Failures;
import io.balsa.raft.cli.view.HostsReport;
import io.balsa.raft.cli.view.HostsView;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.status.NodeStatus;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows all nodes and their problems. */
@Command(
    name = "status",
    description = {
      "Shows all nodes, and whether the cluster survives the loss of another one.",
      "For hosts with several groups, shows a summary of all. Name all hosts with --nodes.",
      "The exit code is 1 if there is a problem."
    })
final class StatusCommand implements Callable<Integer> {
  private static final long PAUSE_MILLIS = 2_000;

  private static final long REPETITION_MILLIS = 200;

  @Mixin private Connection connection;
  @Mixin private Output output;

  @Option(names = "--watch", description = "Repeat every 2 seconds until Ctrl-C.")
  private boolean watch;

  @Option(
      names = "--wait",
      paramLabel = "SECONDS",
      description = "Wait for up to this time until there is no problem.")
  private long seconds;

  /** The healthy hosts that have ended the wait. One of many groups may soon elect a leader. */
  private HostsView awaited;

  @Override
  public Integer call() throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    while (System.nanoTime() - end < 0 && !isHealthy()) {
      Thread.sleep(REPETITION_MILLIS);
    }
    int exitCode = show();
    while (watch) {
      Thread.sleep(PAUSE_MILLIS);
      connection.frozenNodes().forget();
      exitCode = show();
    }
    return exitCode;
  }

  private boolean isHealthy() {
    connection.frozenNodes().forget();
    try {
      return readHealth();
    } catch (RaftException e) {
      if (Failures.isPermanent(e)) {
        throw e;
      }
      return false;
    }
  }

  private boolean readHealth() {
    HostsView hosts = connection.overview();
    if (hosts == null) {
      return ClusterReader.inspect(connection, connection.group()).isHealthy();
    }
    awaited = hosts.isHealthy() ? hosts : null;
    return awaited != null;
  }

  private ClusterView read() throws InterruptedException {
    ClusterView cluster = ClusterReader.inspect(connection, connection.group());
    long begin = System.nanoTime();
    long startNanos = 3 * cluster.electionTimeout().toNanos(); // ready after one to two timeouts
    while (cluster.isChanging() && System.nanoTime() - begin < startNanos) {
      Thread.sleep(REPETITION_MILLIS);
      cluster = ClusterReader.inspect(connection, connection.group());
    }
    return cluster;
  }

  private int show() throws InterruptedException {
    try {
      return showClusterOrHosts();
    } catch (RaftException e) {
      if (!watch) {
        throw e;
      }
      output.print(e.getMessage(), Map.of("problems", List.of(e.getMessage())));
      return ExitCode.NOT_EXECUTED;
    }
  }

  private int showClusterOrHosts() throws InterruptedException {
    HostsView hosts = awaited == null ? connection.overview() : awaited;
    awaited = null;
    if (hosts != null) {
      new HostsReport(hosts).print(output);
      return hosts.isHealthy() ? ExitCode.OK : ExitCode.NO;
    }
    ClusterView cluster = read();
    if (output.isJson()) {
      output.print("", json(cluster));
    } else {
      output.table(table(cluster));
      output.print("\n" + cluster.verdict(), Map.of());
      cluster.problems().forEach(problem -> output.print("- " + problem, Map.of()));
      cluster.warnings().forEach(warning -> output.print("- warning: " + warning, Map.of()));
    }
    return cluster.isHealthy() ? ExitCode.OK : ExitCode.NO;
  }

  private static List<List<String>> table(ClusterView cluster) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(
        List.of(
            "NODE",
            "ROLE",
            "TERM",
            "HEALTH",
            "COMMITTED",
            "APPLIED",
            "BEHIND",
            "SILENCE",
            "REPLICATION",
            "ADDRESS"));
    for (Member member : cluster.configuration().members()) {
      NodeStatus node = cluster.nodes().get(member.id());
      if (node == null) {
        rows.add(
            List.of(
                member.id().value(),
                role(cluster, member),
                "-",
                cluster.hidden().containsKey(member.id()) ? "UNKNOWN" : "NO RESPONSE",
                "-",
                "-",
                behind(cluster, member),
                silence(cluster, member),
                "-",
                member.address()));
      } else {
        rows.add(
            List.of(
                member.id().value(),
                role(cluster, member),
                Long.toString(node.term()),
                node.health().state().name(),
                Long.toString(node.commitIndex()),
                Long.toString(node.appliedIndex()),
                behind(cluster, member),
                silence(cluster, member),
                replicationTime(cluster, member),
                member.address()));
      }
    }
    return rows;
  }

  private static String role(ClusterView cluster, Member member) {
    NodeStatus node = cluster.nodes().get(member.id());
    if (!cluster.configuration().isVoter(member.id())) {
      return "learner";
    } else if (node == null) {
      return member.id().equals(cluster.leaderId()) ? "leader" : "-";
    }
    return node.role().name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private static NodeStatus.Follower follower(ClusterView cluster, NodeId id) {
    NodeStatus leader = cluster.leader();
    return leader == null
        ? null
        : leader.followers().stream().filter(f -> f.id().equals(id)).findFirst().orElse(null);
  }

  private static String behind(ClusterView cluster, Member member) {
    NodeStatus.Follower follower = follower(cluster, member.id());
    return follower == null || !MemberState.isLogKnown(follower)
        ? "-"
        : Long.toString(follower.behind());
  }

  private static String silence(ClusterView cluster, Member member) {
    NodeStatus.Follower follower = follower(cluster, member.id());
    return follower == null
        ? "-"
        : String.format(Locale.ROOT, "%.1f s", follower.silence().toMillis() / 1000.0);
  }

  private static String replicationTime(ClusterView cluster, Member member) {
    NodeStatus.Follower follower = follower(cluster, member.id());
    return follower == null || follower.replicationTime().isZero()
        ? "-"
        : String.format(Locale.ROOT, "%.1f ms", follower.replicationTime().toNanos() / 1e6);
  }

  private static Map<String, Object> json(ClusterView cluster) {
    Map<String, Object> json = new LinkedHashMap<>();
    NodeId leader = cluster.leaderId();
    UUID id = cluster.configuration().clusterId();
    json.put("cluster", id == null ? null : id.toString());
    json.put("leader", leader == null ? null : leader.value());
    json.put("verdict", cluster.verdict());
    json.put("conditions", cluster.conditions());
    json.put("problems", cluster.problems());
    json.put("warnings", cluster.warnings());
    List<Object> nodes = new ArrayList<>();
    for (Member member : cluster.configuration().members()) {
      nodes.add(json(cluster, member));
    }
    json.put("nodes", nodes);
    return json;
  }

  private static Map<String, Object> json(ClusterView cluster, Member member) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("id", member.id().value());
    json.put("address", member.address());
    json.put("voter", cluster.configuration().isVoter(member.id()));
    NodeStatus node = cluster.nodes().get(member.id());
    json.put("reachable", node != null);
    if (node != null) {
      json.put("role", node.role().name());
      json.put("term", node.term());
      json.put("health", node.health().state().name());
      json.put("conditions", node.health().conditions());
      json.put("problem", node.health().problem());
      json.put("ready", node.ready().ok());
      json.put("safeToStop", node.safeToStop().ok());
      json.put("lastIndex", node.lastIndex());
      json.put("commitIndex", node.commitIndex());
      json.put("appliedIndex", node.appliedIndex());
      json.put("lagMillis", node.lag().toMillis());
      json.put("snapshotIndex", node.snapshotIndex());
      json.put("version", node.version());
    }
    NodeStatus.Follower follower = follower(cluster, member.id());
    if (follower != null) {
      json.put("replication", follower.replication().name());
      boolean isKnown = MemberState.isLogKnown(follower);
      json.put("behind", isKnown ? follower.behind() : null);
      json.put("behindBytes", isKnown ? follower.behindBytes() : null);
      json.put("silenceMillis", follower.silence().toMillis());
      json.put("replicationMillis", follower.replicationTime().toNanos() / 1e6);
    }
    return json;
  }
}
