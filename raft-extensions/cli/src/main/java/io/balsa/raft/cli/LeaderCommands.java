package io.balsa.raft.cli;

import io.balsa.raft.cli.output.ExitCode;
import io.balsa.raft.cli.output.Output;
import io.balsa.raft.cli.view.ClusterView;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.status.NodeEvent;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Shows the leader and transfers the leadership. */
@Command(name = "leader", description = "Shows the leader, or transfers leadership.")
final class LeaderCommands implements Callable<Integer> {
  /** The longest wait for the next leader, which usually takes milliseconds. */
  private static final int ELECTION_TIMEOUTS = 10;

  private static final long REPETITION_MILLIS = 100;

  @Mixin private Connection connection;
  @Mixin private Output output;

  @Override
  public Integer call() {
    return show(ClusterReader.read(connection), output);
  }

  private static int show(ClusterView cluster, Output output) {
    NodeId leader = cluster.leaderId();
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("leader", leader == null ? null : leader.value());
    json.put("term", cluster.leaderTerm());
    output.print(
        leader == null
            ? "no leader. See balsa status"
            : leader + " leads in term " + cluster.leaderTerm(),
        json);
    return leader == null ? ExitCode.NO : ExitCode.OK;
  }

  @Command(name = "history", description = "Shows each leader change with its reason.")
  int history(@Mixin Connection cluster, @Mixin Output out) {
    Set<NodeEvent.Kind> kinds = Set.of(NodeEvent.Kind.ROLE, NodeEvent.Kind.TRANSFER);
    EventsCommand.show(ClusterReader.read(cluster), out, kinds, Integer.MAX_VALUE, null);
    return ExitCode.OK;
  }

  @Command(name = "transfer", description = "Transfers leadership to another voter.")
  int transfer(
      @Mixin Connection cluster,
      @Mixin Output out,
      @Parameters(
              paramLabel = "ID",
              arity = "0..1",
              description = "Id of the next leader (default: the most suitable voter).")
          NodeId id)
      throws InterruptedException {
    ClusterView view = ClusterReader.read(cluster);
    if (id != null) {
      view.requireMember(id);
      if (id.equals(view.leaderId())) {
        return show(view, out);
      }
    }
    cluster.request(
        admin -> id == null ? admin.transferLeadership() : admin.transferLeadership(id.value()));
    view = ClusterReader.read(cluster);
    long end = System.nanoTime() + ELECTION_TIMEOUTS * view.electionTimeout().toNanos();
    while (!view.agreesOnLeader() && System.nanoTime() - end < 0) {
      Thread.sleep(REPETITION_MILLIS);
      view = ClusterReader.read(cluster);
    }
    int code = show(view, out);
    return id == null || id.equals(view.leaderId()) ? code : ExitCode.NO;
  }
}
