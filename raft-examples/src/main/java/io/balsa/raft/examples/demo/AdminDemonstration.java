package io.balsa.raft.examples.demo;

import io.balsa.raft.client.RaftAdmin;
import io.balsa.raft.examples.common.NodeReport;
import io.balsa.raft.examples.demo.Await.TimeoutException;
import io.balsa.raft.examples.demo.Demonstration.GuaranteeViolatedException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The second part of the demonstration: members are added, repaired and removed under load.
 *
 * <ul>
 *   <li>The load is paused before a node is killed or removed. So the result of each increment is
 *       known, and the final count can be checked exactly.
 *   <li>The members at the end are those at the beginning.
 * </ul>
 */
final class AdminDemonstration {
  private static final int INCREMENTS_PER_SNAPSHOT = 20;

  private final Cluster cluster;
  private final ProgressPrinter progress;
  private final NodeProcess newcomer;

  AdminDemonstration(Cluster cluster, ProgressPrinter progress) {
    this.cluster = cluster;
    this.progress = progress;
    this.newcomer = cluster.newcomer();
  }

  private List<String> ids() {
    return cluster.nodes().stream().map(NodeProcess::id).toList();
  }

  /** An earlier run that was interrupted may have left the fourth member in the configuration. */
  void removeNewcomerOfEarlierRun() throws InterruptedException, TimeoutException {
    NodeReport leader = cluster.awaitLeader();
    if (leader.members().contains(newcomer.id())) {
      progress.step("removing %s, a member left over from an earlier run", newcomer.id());
      cluster.changeMembers(cluster.node(leader.id()), c -> c.without(newcomer.id()), ids());
    }
  }

  void addFourthNode(IncrementLoad load)
      throws IOException, InterruptedException, TimeoutException {
    NodeReport leader = cluster.awaitLeader();
    progress.step("starting %s with an empty directory, and adding it as a member", newcomer.id());
    cluster.startNewcomer();
    long start = System.nanoTime();
    long before = load.counts().acknowledged();
    cluster.changeMembers(
        cluster.node(leader.id()), c -> c.withVoter(newcomer.config().member()), ids());
    long meanwhile = load.counts().acknowledged() - before;
    NodeReport report = cluster.awaitCaughtUp(newcomer);
    progress.step(
        "%s became a voter after %,d ms, with the whole log up to index %,d",
        newcomer.id(), (System.nanoTime() - start) / 1_000_000, report.appliedIndex());
    progress.detail("%,d increments were acknowledged meanwhile", meanwhile);
    load.addTarget(newcomer.id(), cluster.counter(newcomer));
  }

  void replaceDisk(IncrementLoad load) throws IOException, InterruptedException, TimeoutException {
    NodeReport leader = cluster.awaitLeader();
    NodeProcess node = followerOf(leader);
    load.pause();
    progress.step(
        "killing %s and deleting its data, as if its disk had failed; restarting it", node.id());
    node.kill();
    node.deleteData();
    load.resume();
    long start = System.nanoTime();
    cluster.start(node);
    node.awaitReady();
    Await.until(
        node.id() + " to become a voter again",
        () -> cluster.isVoterAgain(node, leader.configurationIndex()));
    NodeReport report = cluster.awaitCaughtUp(node);
    progress.step(
        "%s received the data again, up to index %,d, and is a voter again after %,d ms",
        node.id(), report.appliedIndex(), (System.nanoTime() - start) / 1_000_000);
  }

  void catchUpBySnapshot(IncrementLoad load)
      throws IOException, InterruptedException, TimeoutException, GuaranteeViolatedException {
    NodeProcess node = followerOf(cluster.awaitLeader());
    load.pause();
    long lastIndex = cluster.awaitCaughtUp(node).appliedIndex();
    progress.step("killing %s, whose log ends at index %,d", node.id(), lastIndex);
    progress.detail("the others take two snapshots, and delete the log entries before the first:");
    node.kill();
    load.resume();
    for (int i = 0; i < 2; i++) {
      load.awaitAcknowledged(load.counts().acknowledged() + INCREMENTS_PER_SNAPSHOT);
      progress.detail("snapshots up to index %s", takeSnapshots(node));
    }
    progress.step("restarting %s with its old data", node.id());
    cluster.start(node);
    node.awaitReady();
    NodeReport report = cluster.awaitCaughtUp(node);
    if (report.snapshotIndex() <= lastIndex) {
      throw new GuaranteeViolatedException(
          "%s should have installed a snapshot beyond index %,d, but its snapshot ends at %,d"
              .formatted(node.id(), lastIndex, report.snapshotIndex()));
    }
    progress.step(
        "%s installed a snapshot up to index %,d and has caught up to index %,d",
        node.id(), report.snapshotIndex(), report.appliedIndex());
  }

  private String takeSnapshots(NodeProcess except) throws InterruptedException, TimeoutException {
    List<String> indexes = new ArrayList<>();
    for (NodeProcess node : cluster.nodes()) {
      if (node != except) {
        long index =
            Await.value(
                "a snapshot on " + node.id(),
                () -> Optional.of(Cluster.administer(node, RaftAdmin::snapshot)));
        indexes.add("%,d on %s".formatted(index, node.id()));
      }
    }
    return String.join(", ", indexes);
  }

  void removeFourthNode(IncrementLoad load)
      throws IOException, InterruptedException, TimeoutException {
    load.pause();
    load.removeTarget(newcomer.id());
    load.resume();
    NodeReport leader = cluster.awaitLeader();
    if (leader.id().equals(newcomer.id())) {
      leader = transferLeadership();
    }
    List<String> remaining = new ArrayList<>(ids());
    remaining.remove(newcomer.id());
    long before = load.counts().acknowledged();
    cluster.changeMembers(cluster.node(leader.id()), c -> c.without(newcomer.id()), remaining);
    cluster.stopNewcomer();
    load.awaitAcknowledged(before + INCREMENTS_PER_SNAPSHOT);
    progress.step(
        "removed %s and stopped it; the members are %s",
        newcomer.id(), String.join(", ", remaining));
  }

  /** Transfers the leadership first, because removing the leader would cost an election. */
  private NodeReport transferLeadership() throws InterruptedException, TimeoutException {
    progress.step("%s is the leader, and transfers the leadership first", newcomer.id());
    Await.until(
        newcomer.id() + " to transfer the leadership",
        () -> {
          if (cluster.report(newcomer).isLeader()) {
            Cluster.administer(newcomer, admin -> admin.transferLeadership());
          }
          return true;
        });
    return cluster.awaitLeader();
  }

  /** Returns a follower that also takes part in the next run: n1, n2 or n3. */
  private NodeProcess followerOf(NodeReport leader) {
    return cluster.nodes().subList(0, Cluster.SIZE).stream()
        .filter(node -> !node.id().equals(leader.id()))
        .reduce((first, last) -> last)
        .orElseThrow();
  }
}
