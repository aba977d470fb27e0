package io.balsa.raft.testkit.simulation;

import io.balsa.raft.StateMachine;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.testkit.schedule.Fault;
import io.balsa.raft.testkit.schedule.RunParameters;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Scripted scenarios that combine several faults at the worst moment. Random faults would need
 * thousands of seeds to hit the same combination.
 */
final class FaultScenarios<M extends StateMachine> {
  /** Requests to each host while the leader is isolated. */
  private static final int REQUESTS = 30;

  /**
   * Requests to each host during a partition in a change of members. More requests with an unknown
   * outcome would prevent a verdict.
   */
  private static final int REQUESTS_IN_A_CHANGE = 8;

  /** Requests to the old leader and to another host while responses are late. */
  private static final int REQUESTS_WITH_LATE_RESPONSES = 10;

  private static final int WRITES_TO_OLD_LEADER = 6;

  /** Attempts to make a restarted leader lead again. */
  private static final int TRANSFERS = 20;

  private static final int SNAPSHOTS_MEANWHILE = 4;

  /** The latest configuration that took effect in a process. */
  private record InForce(@Nullable SimulatedProcess<?> process, Configuration configuration) {}

  private final SimulatedCluster<M> cluster;
  private final DiskFaultInjector<M> disks;
  private final SplittableRandom random;
  private final long end;
  private final Map<NodeId, InForce> inForce = new TreeMap<>();
  private final Set<NodeId> cutOff = new TreeSet<>();
  private boolean partitionNextChange;

  FaultScenarios(SimulatedCluster<M> cluster, DiskFaultInjector<M> disks, SplittableRandom random) {
    this.cluster = cluster;
    this.disks = disks;
    this.random = random;
    end = cluster.parameters().faultPeriod();
  }

  /** Injects a fault that affects the leader. Returns false if there is no leader. */
  boolean inject(Fault fault) {
    if (fault == Fault.PARTITION_DURING_MEMBER_CHANGE) {
      partitionNextChange = true;
      return true;
    }
    boolean injected = false;
    for (SimulatedHost<M> host : leaders()) {
      if (cluster.hosts().size() > 1) {
        injected = true;
        switch (fault) {
          case ISOLATED_LEADER_UNDER_LOAD -> isolateUnderLoad(host);
          case OLD_LEADER_RETURNS -> deposeAndReconnect(host);
          case FOLLOWER_NEEDS_SNAPSHOT -> makeNeedSnapshot(host);
          case LATE_RESPONSES_TO_OLD_LEADER -> isolateWithLateResponses(host);
          case LOST_LEADERSHIP_TRANSFER -> loseTransfer(host);
          case RESTARTED_LEADER_LEADS_AGAIN -> restart(host);
          default -> throw new AssertionError(fault);
        }
      }
    }
    return injected;
  }

  private long now() {
    return cluster.timeline().now();
  }

  /** Returns a time after so many election timeouts, at most the end of the fault period. */
  private long in(double electionTimeouts) {
    long nanos = (long) (electionTimeouts * cluster.parameters().electionTimeout().toNanos());
    long until = Math.min(end, now() + nanos);
    cluster.faultTimeline().lastsUntil(until);
    return until;
  }

  private void cutBoth(NodeId a, NodeId b, long until) {
    cluster.network().cut(a, b, until);
    cluster.network().cut(b, a, until);
  }

  private List<SimulatedHost<M>> leaders() {
    return cluster.hosts().stream().filter(SimulatedHost::leads).toList();
  }

  private Set<NodeId> allIds() {
    Set<NodeId> all = new TreeSet<>();
    cluster.hosts().forEach(host -> all.add(host.id()));
    return all;
  }

  private SimulatedHost<M> otherThan(SimulatedHost<M> one) {
    List<SimulatedHost<M>> others = new ArrayList<>(cluster.hosts());
    others.remove(one);
    return others.get(random.nextInt(others.size()));
  }

  /** Cuts some hosts off from all others. With {@code notify}, both sides notice at once. */
  private void partition(Set<NodeId> some, long until, boolean notify) {
    for (NodeId other : allIds()) {
      for (NodeId one : some) {
        if (!some.contains(other)) {
          cutBoth(one, other, until);
          if (notify) {
            cluster.network().reset(one, other);
          }
        }
      }
    }
  }

  // ---- the leader is disowned

  /** Isolates the leader. Both sides notice at once, and all hosts get requests. */
  private void isolateUnderLoad(SimulatedHost<M> leader) {
    long until =
        Math.min(end, now() + random.nextLong(RunParameters.MILLI, 8 * RunParameters.SECOND));
    partition(Set.of(leader.id()), until, true);
    sendToAllFor(REQUESTS, leader);
  }

  /**
   * Isolates the leader, which does not notice before its next heartbeat. Earlier responses of the
   * followers arrive late.
   */
  private void isolateWithLateResponses(SimulatedHost<M> leader) {
    SimulatedNetwork<M> network = cluster.network();
    long soon = in(random.nextDouble());
    Set<NodeId> others = allIds();
    others.remove(leader.id());
    others.forEach(other -> network.slow(other, leader.id(), soon));
    cluster
        .timeline()
        .at(
            soon,
            () -> {
              partition(Set.of(leader.id()), in(1 + 2 * random.nextDouble()), false);
              others.forEach(other -> network.notifyDisconnect(other, leader.id()));
              repeatedly(
                  REQUESTS_WITH_LATE_RESPONSES, 0.1, () -> sendToBoth(leader, otherThan(leader)));
            });
  }

  private void sendToBoth(SimulatedHost<M> oldLeader, SimulatedHost<M> other) {
    sendOnce(other, false);
    sendOnce(oldLeader, true);
  }

  private void sendToAllFor(int times, SimulatedHost<M> leader) {
    repeatedly(times, 1, () -> sendToAll(leader));
  }

  private void repeatedly(int times, double electionTimeouts, Runnable action) {
    long step =
        (long) (electionTimeouts * cluster.parameters().electionTimeout().toNanos() / times);
    for (int i = 0; i < times; i++) {
      cluster.timeline().after(i * step, action);
    }
  }

  private void sendToAll(SimulatedHost<M> oldLeader) {
    for (SimulatedHost<M> host : List.copyOf(cluster.hosts())) {
      sendOnce(host, host == oldLeader);
    }
  }

  private void sendOnce(SimulatedHost<M> host, boolean readOnly) {
    if (host.isUp()) {
      cluster.clients().sendOnce(host.process(), readOnly);
    }
  }

  // ---- the leader is deposed

  /**
   * Isolates the leader, alone or with one follower, while it gets requests.
   *
   * <p>When it returns, another leader has been elected. By then its disk has not finished earlier
   * writes, or old responses of the follower are still in flight while it leads again.
   */
  private void deposeAndReconnect(SimulatedHost<M> leader) {
    long back = in(1 + 3 * random.nextDouble());
    Set<NodeId> isolated = new TreeSet<>(Set.of(leader.id()));
    SimulatedHost<M> companion = cluster.hosts().get(random.nextInt(cluster.hosts().size()));
    if (cluster.hosts().size() > 3 && companion != leader) {
      isolated.add(companion.id());
      cluster.network().slow(companion.id(), leader.id(), back);
      reconnectLater(leader.id(), companion.id(), back);
    } else if (random.nextBoolean()) {
      leader.process().stallDiskUntil(back + random.nextLong(60 * RunParameters.MILLI));
      leader.process().slowUntil(back + 100 * RunParameters.MILLI);
    }
    partition(isolated, back, random.nextBoolean());
    for (int i = 0; i < WRITES_TO_OLD_LEADER; i++) {
      cluster.timeline().at(now() + random.nextLong(1 + back - now()), () -> sendWrite(leader));
    }
  }

  private void sendWrite(SimulatedHost<M> host) {
    if (host.isUp()) {
      cluster.clients().sendOnce(host.process());
    }
  }

  /** The old leader leads again before its companion reconnects. */
  private void reconnectLater(NodeId leader, NodeId companion, long back) {
    long later = Math.min(end, back + 3 * cluster.parameters().electionTimeout().toNanos());
    cluster
        .timeline()
        .at(
            back,
            () -> {
              partition(Set.of(companion), later, false);
              cluster
                  .network()
                  .cut(companion, leader, 0); // messages to the old leader still arrive
            });
    cluster
        .timeline()
        .at(
            back + (later - back) / 3,
            () -> {
              for (SimulatedHost<M> host : leaders()) {
                if (!host.id().equals(leader)) {
                  cluster.administrator().transferLeadership(host, leader);
                }
              }
            });
  }

  // ---- the leader is restarted and leads again

  /**
   * Restarts the leader and makes it lead again. Messages of its former process, and the responses
   * to them, arrive in its new term.
   */
  private void restart(SimulatedHost<M> leader) {
    Runnable formerAppends = cluster.network().lastAppends(leader.id());
    if (random.nextBoolean()) {
      leader.stop();
    } else {
      leader.kill();
    }
    cluster.restartLater(leader);
    makeLeadAgain(leader, TRANSFERS, formerAppends);
  }

  private void makeLeadAgain(SimulatedHost<M> host, int tries, Runnable formerAppends) {
    if (host.leads()) {
      isolateWithLateResponses(host);
      formerAppends.run();
    } else if (tries > 0 && now() < end) {
      leaders().forEach(other -> cluster.administrator().transferLeadership(other, host.id()));
      long pause = cluster.parameters().electionTimeout().toNanos() / 2;
      cluster.timeline().after(pause, () -> makeLeadAgain(host, tries - 1, formerAppends));
    }
  }

  // ---- a handover gets lost

  /** Transfers the leadership to a host that is unreachable. */
  private void loseTransfer(SimulatedHost<M> leader) {
    SimulatedHost<M> lateNode = cluster.lateNode();

    NodeId target = (lateNode == null || lateNode == leader ? otherThan(leader) : lateNode).id();
    long when = random.nextBoolean() ? nearEnd() : now();
    cluster
        .timeline()
        .at(
            when,
            () -> {
              leaders().forEach(host -> cluster.network().cut(host.id(), target, in(3)));
              leaders().forEach(host -> cluster.administrator().transferLeadership(host, target));
            });
  }

  // ---- a follower is left behind

  /**
   * Cuts a follower off while the leader takes snapshots and truncates its log. The follower then
   * needs a snapshot.
   */
  private void makeNeedSnapshot(SimulatedHost<M> leader) {
    SimulatedHost<M> follower = otherThan(leader);
    long back = random.nextBoolean() ? nearEnd() : in(1 + 5 * random.nextDouble());
    partition(Set.of(follower.id()), back, random.nextBoolean());
    long step = (back - now()) / SNAPSHOTS_MEANWHILE;
    for (int i = 0; i < SNAPSHOTS_MEANWHILE; i++) {
      cluster.timeline().after(i * step, () -> leaders().forEach(this::writeAndTakeSnapshot));
    }
    cluster.timeline().at(back, () -> cutOff.add(follower.id()));
  }

  private void writeAndTakeSnapshot(SimulatedHost<M> leader) {
    sendWrite(leader);
    cluster.administrator().takeSnapshot(leader);
  }

  /** Returns a time shortly before the end of the fault period. */
  private long nearEnd() {
    return Math.max(now(), end - random.nextLong(3 * RunParameters.SECOND));
  }

  /** Disturbs the download of a snapshot by a host that was cut off. */
  void onRequest(SimulatedHost<M> source, SimulatedHost<M> receiver) {
    boolean hits = now() < end && cutOff.contains(receiver.id()) && random.nextInt(3) == 0;
    if (hits) {
      cutOff.remove(receiver.id());
      switch (random.nextInt(3)) {
        case 0 -> disks.corruptSnapshot(source);
        case 1 -> disks.failSoon(receiver);
        default -> cluster.network().cut(source.id(), receiver.id(), in(random.nextDouble()));
      }
    }
  }

  // ---- a change of the members is split

  /** Called when a configuration takes effect on a host. */
  void onConfiguration(SimulatedHost<M> host, Configuration configuration) {
    InForce before = inForce.put(host.id(), new InForce(host.processOrNull(), configuration));
    Collection<Member> old = outgoing(before, host.processOrNull(), configuration);
    boolean waitsForNextPhase = configuration.isJoint() && random.nextInt(3) == 0;
    if (partitionNextChange
        && !waitsForNextPhase
        && !old.isEmpty()
        && host.leads()
        && now() < end) {
      partitionNextChange = false;
      Collection<Member> voters = configuration.voters();
      if (configuration.isJoint()) {
        long soon = 4 * (cluster.parameters().messageDelay() + cluster.parameters().diskDelay());
        cluster
            .timeline()
            .after(random.nextLong(1 + soon), () -> partitionChange(host, voters, old));
      } else {
        partitionChange(host, voters, old); // before it is replicated
      }
    }
  }

  /**
   * Returns the voters of the previous configuration, if the set of voters changes. Covers a change
   * without a joint configuration too.
   */
  private static Collection<Member> outgoing(
      InForce before, @Nullable SimulatedProcess<?> process, Configuration configuration) {
    if (configuration.isJoint()) {
      return configuration.outgoing();
    }
    if (before == null || before.process != process) {
      return List.of();
    }
    Configuration last = before.configuration;
    boolean changes = last.isJoint() || !ids(last.voters()).equals(ids(configuration.voters()));
    if (!changes) {
      return List.of();
    }
    return last.isJoint() ? last.outgoing() : last.voters();
  }

  private static Set<NodeId> ids(Collection<Member> members) {
    Set<NodeId> ids = new TreeSet<>();
    members.forEach(member -> ids.add(member.id()));
    return ids;
  }

  /**
   * Cuts a majority of the new voters off from all other hosts, mostly together with the leader.
   */
  private void partitionChange(
      SimulatedHost<M> leader, Collection<Member> now, Collection<Member> old) {
    List<Member> voters = new ArrayList<>(now);
    voters.sort(Comparator.comparing(old::contains));
    Set<NodeId> some = new TreeSet<>();
    voters.subList(0, voters.size() / 2 + 1).forEach(member -> some.add(member.id()));
    if (random.nextInt(3) > 0) {
      some.add(leader.id());
    }
    long until = in(1 + 4 * random.nextDouble());
    if (some.contains(leader.id()) && random.nextBoolean()) {
      partition(some, until, false);
      continueWithout(leader, some);
    } else {
      partition(some, until, random.nextInt(4) > 0);
      sendToAllFor(REQUESTS_IN_A_CHANGE, leader);
    }
  }

  /**
   * Only the other side notices that the leader is gone. It commits writes that the old leader
   * might not read.
   */
  private void continueWithout(SimulatedHost<M> leader, Set<NodeId> cutOffWithLeader) {
    List<SimulatedHost<M>> others = new ArrayList<>(cluster.hosts());
    others.removeIf(host -> cutOffWithLeader.contains(host.id()));
    others.forEach(other -> cluster.network().notifyDisconnect(other.id(), leader.id()));
    if (!others.isEmpty()) {
      SimulatedHost<M> other = others.get(random.nextInt(others.size()));
      repeatedly(REQUESTS_WITH_LATE_RESPONSES, 1, () -> sendToBoth(leader, other));
    }
  }
}
