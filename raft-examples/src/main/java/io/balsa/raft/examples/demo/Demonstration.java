package io.balsa.raft.examples.demo;

import io.balsa.raft.examples.common.NodeReport;
import io.balsa.raft.examples.common.Outcome;
import io.balsa.raft.examples.demo.Await.TimeoutException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The demonstration of the counter cluster: under a constant load of increments, the leader is
 * killed and restarted, and members are added, repaired and removed. At the end, the value on each
 * node is compared with the number of acknowledged increments.
 */
final class Demonstration {
  private static final long LOAD_MILLIS = 1_500;

  /** The cluster did not behave as Raft guarantees. */
  static final class GuaranteeViolatedException extends Exception {
    private static final long serialVersionUID = 1L;

    GuaranteeViolatedException(String message) {
      super(message);
    }
  }

  private final Cluster cluster;
  private final ProgressPrinter progress;

  Demonstration(Cluster cluster, ProgressPrinter progress) {
    this.cluster = cluster;
    this.progress = progress;
  }

  void run()
      throws IOException, InterruptedException, TimeoutException, GuaranteeViolatedException {
    NodeReport leader = cluster.awaitLeader();
    progress.step("%s was elected leader in term %d", leader.id(), leader.term());
    AdminDemonstration administration = new AdminDemonstration(cluster, progress);
    administration.removeNewcomerOfEarlierRun();
    long start = readThrough(cluster.node(leader.id()));
    if (start != 0) {
      progress.step("the counter starts at %,d, the value of an earlier run", start);
    }
    try (IncrementLoad load = new IncrementLoad(start)) {
      cluster.nodes().forEach(node -> load.addTarget(node.id(), cluster.counter(node)));
      progress.step("incrementing the counter through n1, n2 and n3 in turn");
      load.start();
      showLoad(load);
      leader = cluster.awaitLeader();
      killLeader(leader, load);
      showLoad(load);
      restart(cluster.node(leader.id()), leader.appliedIndex());
      showLoad(load);
      administration.addFourthNode(load);
      showLoad(load);
      administration.replaceDisk(load);
      showLoad(load);
      administration.catchUpBySnapshot(load);
      administration.removeFourthNode(load);
      load.pause();
      progress.step("stopped incrementing; comparing the nodes");
      if (!load.problem().isEmpty()) {
        throw new GuaranteeViolatedException(load.problem());
      }
      compare(start, load.counts());
    }
  }

  /** Lets the load run for a while, and prints how many increments were acknowledged. */
  private void showLoad(IncrementLoad load) throws InterruptedException, TimeoutException {
    long start = System.nanoTime();
    long before = load.counts().acknowledged();
    Map<String, Long> beforeByNode = load.acknowledgedByNode();
    Thread.sleep(LOAD_MILLIS);
    long increments = load.awaitAcknowledged(before + 1).acknowledged() - before;
    List<String> byNode = new ArrayList<>();
    load.acknowledgedByNode()
        .forEach((id, count) -> byNode.add("%s %,d".formatted(id, count - beforeByNode.get(id))));
    progress.step(
        "%,d increments acknowledged in %.1f s (%s)",
        increments, (System.nanoTime() - start) / 1e9, String.join(", ", byNode));
  }

  private void killLeader(NodeReport leader, IncrementLoad load)
      throws InterruptedException, TimeoutException {
    load.pause();
    IncrementLoad.Counts before = load.counts();
    progress.step("killing the leader, %s (kill -9)", leader.id());
    progress.detail("(no increment is in progress now, so that the final count can be exact)");
    long killedAt = System.nanoTime();
    cluster.node(leader.id()).kill();
    load.resume();
    IncrementLoad.Counts after = load.awaitAcknowledged(before.acknowledged() + 1);
    NodeReport next = cluster.awaitLeader();
    progress.step("%s was elected leader in term %d", next.id(), next.term());
    progress.detail(
        "the next increment was acknowledged %,d ms after the kill",
        (after.lastResultAt() - killedAt) / 1_000_000);
  }

  private void restart(NodeProcess node, long lastIndex)
      throws IOException, InterruptedException, TimeoutException {
    long missed = cluster.awaitLeader().commitIndex() - lastIndex;
    progress.step(
        "restarting %s with its old data; it has missed %,d log entries", node.id(), missed);
    cluster.start(node);
    node.awaitReady();
    NodeReport report = cluster.awaitCaughtUp(node);
    progress.step("%s has caught up to index %,d", node.id(), report.appliedIndex());
  }

  private void compare(long start, IncrementLoad.Counts counts)
      throws IOException, InterruptedException, TimeoutException, GuaranteeViolatedException {
    List<Long> reads = new ArrayList<>();
    for (NodeProcess node : cluster.nodes()) {
      reads.add(readThrough(node));
    }
    List<NodeReport> reports = Await.value("all nodes to apply the same index", this::equalReports);
    progress.print("");
    progress.print("  node   linearizable read   local value   applied index");
    for (int i = 0; i < reads.size(); i++) {
      NodeReport report = reports.get(i);
      progress.print(
          "  %-4s   %,17d   %,11d   %,13d",
          report.id(), reads.get(i), report.value(), report.appliedIndex());
    }
    progress.print("");
    progress.print("  acknowledged increments         %,8d", counts.acknowledged());
    progress.print("  increments with unknown outcome %,8d", counts.unknown());
    progress.print("");
    new FinalCheck(start, counts, reads, reports.stream().map(NodeReport::value).toList())
        .run(progress);
  }

  private Optional<List<NodeReport>> equalReports() throws IOException, InterruptedException {
    List<NodeReport> reports = cluster.reports();
    long applied = reports.get(0).appliedIndex();
    return reports.stream().allMatch(r -> r.appliedIndex() == applied && r.commitIndex() == applied)
        ? Optional.of(reports)
        : Optional.empty();
  }

  private long readThrough(NodeProcess node) throws InterruptedException, TimeoutException {
    return Await.value(
        "a read through " + node.id(),
        () -> {
          Outcome<Long> outcome = cluster.counter(node).get();
          if (outcome instanceof Outcome.Executed<Long> executed) {
            return Optional.of(executed.value());
          }
          throw new IOException(outcome.toString());
        });
  }
}
