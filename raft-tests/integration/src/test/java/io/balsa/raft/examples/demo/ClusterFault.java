package io.balsa.raft.examples.demo;

import io.balsa.raft.client.RaftAdmin;
import io.balsa.raft.examples.common.NodeReport;
import io.balsa.raft.tests.support.LinkProxy;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * A fault of a running cluster. It ends with all processes running, as members, and caught up.
 *
 * @param name the fault in words
 * @param course injects and ends the fault
 */
record ClusterFault(String name, Course course) {
  private static final int SOME = 50;

  /** Injects and ends a fault. */
  @FunctionalInterface
  interface Course {
    void run(RelayedCluster relayed, RandomGenerator random) throws Exception;
  }

  static List<ClusterFault> all() {
    return List.of(
        of("all are killed at once", (c, random) -> killAll(c)),
        of("the leader stops and goes on", (c, random) -> stopAndGoOn(c, leader(c))),
        new ClusterFault(
            "packets to and from the leader are dropped", (r, random) -> loseLeader(r, true)),
        new ClusterFault("the leader is cut off", (r, random) -> loseLeader(r, false)),
        new ClusterFault("a follower receives nothing", (r, random) -> deafen(r, random)),
        of("a voter is replaced, and returns", (c, random) -> replaceAndBack(c, random)),
        of("the leader is killed", (c, random) -> killAndStart(c, leader(c))),
        of("a follower is killed", (c, random) -> killAndStart(c, follower(c, random))),
        of("a follower loses its disk", (c, random) -> loseDisk(c, follower(c, random))),
        of("another node leads", (c, random) -> transfer(c, follower(c, random))),
        of("all take a snapshot", (c, random) -> snapshots(c)));
  }

  /** A fault that does not concern the network. */
  @FunctionalInterface
  private interface CourseOfProcesses {
    void run(Cluster cluster, RandomGenerator random) throws Exception;
  }

  private static ClusterFault of(String name, CourseOfProcesses course) {
    return new ClusterFault(name, (relayed, random) -> course.run(relayed.cluster(), random));
  }

  /** Injects the fault and waits until the cluster has recovered. */
  void strike(RelayedCluster relayed, RandomGenerator random) throws Exception {
    Cluster cluster = relayed.cluster();
    course.run(relayed, random);
    long committed = cluster.awaitLeader(cluster.nodes()).commitIndex();
    for (NodeProcess node : cluster.nodes()) {
      Await.until(
          node.id() + " catches up", () -> cluster.report(node).appliedIndex() >= committed);
    }
  }

  private static NodeProcess leader(Cluster cluster) throws Exception {
    return cluster.node(cluster.awaitLeader().id());
  }

  private static NodeProcess follower(Cluster cluster, RandomGenerator random) throws Exception {
    return others(cluster, leader(cluster)).get(random.nextInt(Cluster.SIZE - 1));
  }

  private static List<NodeProcess> others(Cluster cluster, NodeProcess one) {
    List<NodeProcess> others = new ArrayList<>(cluster.nodes());
    others.remove(one);
    return others;
  }

  private static void killAndStart(Cluster cluster, NodeProcess node) throws Exception {
    node.kill();
    cluster.awaitLeader(others(cluster, node));
    start(cluster, node);
  }

  private static void killAll(Cluster cluster) throws Exception {
    for (NodeProcess node : cluster.nodes()) {
      node.signal("KILL");
    }
    for (NodeProcess node : cluster.nodes()) {
      node.kill(); // returns after its end
    }
    cluster.start();
  }

  private static void stopAndGoOn(Cluster cluster, NodeProcess node) throws Exception {
    node.signal("STOP");
    cluster.awaitLeader(others(cluster, node));
    node.signal("CONT");
  }

  private static void transfer(Cluster cluster, NodeProcess target) throws Exception {
    Await.until(
        target.id() + " leads",
        () -> {
          Cluster.administer(target, admin -> admin.transferLeadership(target.id()));
          return true;
        });
  }

  /** Twice, so that a node that lags behind needs the snapshot. */
  private static void snapshots(Cluster cluster) throws Exception {
    for (int i = 0; i < 2 * Cluster.SIZE; i++) {
      NodeProcess node = cluster.nodes().get(i % Cluster.SIZE);
      Await.until(
          "a snapshot on " + node.id(),
          () -> {
            Cluster.administer(node, RaftAdmin::snapshot);
            return true;
          });
    }
  }

  /** A new node takes the place of a dead one, until that one is back. */
  private static void replaceAndBack(Cluster cluster, RandomGenerator random) throws Exception {
    NodeProcess leader = leader(cluster);
    NodeProcess replaced = others(cluster, leader).get(random.nextInt(Cluster.SIZE - 1));
    NodeProcess newcomer = cluster.newcomer();
    List<String> before = cluster.nodes().stream().map(NodeProcess::id).toList();
    List<String> meanwhile = new ArrayList<>(before);
    meanwhile.set(before.indexOf(replaced.id()), newcomer.id());
    replaced.kill();
    cluster.startNewcomer();
    cluster.changeMembers(
        leader, c -> c.without(replaced.id()).withVoter(newcomer.config().member()), meanwhile);
    start(cluster, replaced);
    cluster.changeMembers(
        leader, c -> c.without(newcomer.id()).withVoter(replaced.config().member()), before);
    cluster.stopNewcomer();
  }

  private static void loseDisk(Cluster cluster, NodeProcess node) throws Exception {
    long configurationIndex = cluster.awaitLeader().configurationIndex();
    node.kill();
    node.deleteData();
    start(cluster, node);
    Await.until(
        node.id() + " is a voter again", () -> cluster.isVoterAgain(node, configurationIndex));
  }

  /**
   * Another node leads meanwhile. Its predecessor may or may not learn that its connections are
   * closed.
   */
  private static void loseLeader(RelayedCluster relayed, boolean silently) throws Exception {
    Cluster cluster = relayed.cluster();
    NodeProcess old = leader(cluster);
    List<LinkProxy> ways = new ArrayList<>();
    for (NodeProcess other : others(cluster, old)) {
      ways.add(relayed.relay(old, other));
      ways.add(relayed.relay(other, old));
    }
    ways.forEach(silently ? LinkProxy::blackHole : LinkProxy::cut);
    NodeReport next = cluster.awaitLeader(others(cluster, old));
    awaitMore(cluster, cluster.node(next.id()));
    ways.forEach(LinkProxy::heal);
  }

  private static void deafen(RelayedCluster relayed, RandomGenerator random) throws Exception {
    Cluster cluster = relayed.cluster();
    NodeProcess leader = leader(cluster);
    LinkProxy way = relayed.relay(leader, follower(cluster, random));
    way.blackHole();
    awaitMore(cluster, leader);
    way.heal();
  }

  private static void awaitMore(Cluster cluster, NodeProcess at) throws Exception {
    long enough = cluster.report(at).commitIndex() + SOME;
    Await.until("more entries are committed", () -> cluster.report(at).commitIndex() >= enough);
  }

  private static void start(Cluster cluster, NodeProcess node)
      throws IOException, InterruptedException {
    cluster.start(node);
    node.awaitReady();
  }
}
