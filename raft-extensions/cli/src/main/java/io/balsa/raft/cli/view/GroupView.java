package io.balsa.raft.cli.view;

import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.Role;
import io.balsa.raft.status.GroupSummary;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.status.NodeStatus.Condition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;

/** One group as the hosts in {@code --nodes} report it, at one moment. */
public final class GroupView {
  /** The state of the group on the host at an address. */
  public record Replica(String address, GroupSummary summary) {
    public NodeId host() {
      return summary.node();
    }

    /** Returns null if the replica did not start, or has no log yet. */
    public UUID cluster() {
      return summary.configuration().clusterId();
    }
  }

  /** A problem of a group. The host is null if the problem concerns the whole group. */
  public record Problem(String group, String host, List<Condition> conditions, String text) {
    @Override
    public String toString() {
      return group + (host == null ? "" : " on " + host) + ": " + text;
    }
  }

  private final String name;
  private final List<Replica> replicas;
  private final List<HostView> hosts;

  /** The latest configuration. Of several clusters, the one with a leader comes first. */
  private final Configuration configuration;

  GroupView(String name, List<Replica> replicas, List<HostView> hosts) {
    this.name = name;
    this.replicas = replicas;
    this.hosts = hosts;
    UUID cluster =
        replicas.stream()
            .filter(replica -> replica.cluster() != null)
            .max(Comparator.comparing(replica -> replica.summary.leader() != null))
            .map(Replica::cluster)
            .orElse(null);
    configuration =
        replicas.stream()
            .filter(replica -> Objects.equals(replica.cluster(), cluster))
            .map(Replica::summary)
            .max(Comparator.comparingLong(GroupSummary::configurationIndex))
            .map(GroupSummary::configuration)
            .orElse(Configuration.NONE);
  }

  public String name() {
    return name;
  }

  public List<Replica> replicas() {
    return replicas;
  }

  public Configuration configuration() {
    return configuration;
  }

  /** Returns the replica on a host, or null. */
  public Replica replica(NodeId host) {
    return replicas.stream().filter(r -> r.host().equals(host)).findFirst().orElse(null);
  }

  /** Returns the group as the other hosts report it. */
  public GroupView without(Replica replica) {
    return new GroupView(name, replicas.stream().filter(r -> r != replica).toList(), hosts);
  }

  /** Returns the group as the replicas of one cluster report it. */
  public GroupView ofCluster(UUID id) {
    return new GroupView(
        name, replicas.stream().filter(r -> id.equals(r.cluster())).toList(), hosts);
  }

  /**
   * Returns the group without a second creation, which has served nothing. Its creator gives it up
   * when it becomes a member of the first cluster.
   */
  public GroupView founded() {
    List<Replica> founded =
        replicas.stream().filter(r -> !r.summary.configuration().isFounding()).toList();
    return clusters().areSeveral() && founded.stream().anyMatch(r -> r.cluster() != null)
        ? new GroupView(name, founded, hosts)
        : this;
  }

  /** Returns the replicas of the members of the latest configuration. */
  public List<Replica> members() {
    return replicas.stream()
        .filter(replica -> isInCluster(replica) && configuration.member(replica.host()) != null)
        .toList();
  }

  private boolean isInCluster(Replica replica) {
    return replica.cluster() == null || replica.cluster().equals(configuration.clusterId());
  }

  /** Returns whether a host is a member, of any cluster if there are several. */
  public boolean hasMember(NodeId host) {
    return clusters().areSeveral()
        ? replicas.stream().anyMatch(r -> r.summary.configuration().member(host) != null)
        : configuration.member(host) != null;
  }

  /** Returns the host of a member, or null if it is not in {@code --nodes}. */
  public HostView host(Member member) {
    return hosts.stream().filter(host -> host.is(member)).findFirst().orElse(null);
  }

  /** Returns the members that are not in {@code --nodes}, or do not respond. */
  public List<NodeId> absentMembers() {
    return configuration.members().stream()
        .filter(member -> host(member) == null || !host(member).responds())
        .map(Member::id)
        .toList();
  }

  /** Returns the leader that most members follow, or null. */
  public NodeId leader() {
    List<NodeId> named =
        members().stream()
            .map(replica -> replica.summary.leader())
            .filter(leader -> leader != null && mayLead(leader))
            .toList();
    return named.stream()
        .max(Comparator.comparingLong(leader -> named.stream().filter(leader::equals).count()))
        .orElse(null);
  }

  /** The followers of a leader that has resigned report it until they miss it. */
  private boolean mayLead(NodeId host) {
    Replica replica = replica(host);
    return replica == null || replica.summary.role() == Role.LEADER;
  }

  /** Returns whether a leader and a majority of the voters are among the replicas, and ready. */
  public boolean hasWorkingMajority() {
    NodeId leader = leader();
    List<NodeId> working =
        members().stream()
            .filter(r -> r.summary.ready().ok() && Objects.equals(r.summary.leader(), leader))
            .map(Replica::host)
            .toList();
    return working.contains(leader) && configuration.hasQuorum(working::contains);
  }

  public Clusters clusters() {
    Map<UUID, List<String>> addresses = new LinkedHashMap<>();
    replicas.stream()
        .filter(replica -> replica.cluster() != null)
        .forEach(
            r -> addresses.computeIfAbsent(r.cluster(), id -> new ArrayList<>()).add(r.address));
    return new Clusters(name, addresses);
  }

  /** Returns OK, the most important condition, or PROBLEM. */
  String state() {
    List<Problem> problems = problems();
    List<Condition> conditions = problems.stream().flatMap(p -> p.conditions.stream()).toList();
    if (conditions.contains(Condition.TWO_CLUSTERS)) {
      return Condition.TWO_CLUSTERS.name();
    } else if (leader() == null) {
      return Condition.NO_LEADER.name();
    } else if (conditions.contains(Condition.VOTER_MISSING)) {
      return Condition.VOTER_MISSING.name();
    }
    return problems.isEmpty() ? "OK" : "PROBLEM";
  }

  List<Problem> problems() {
    List<Problem> problems = new ArrayList<>();
    Clusters clusters = clusters();
    if (clusters.areSeveral()) {
      problems.add(new Problem(name, null, List.of(Condition.TWO_CLUSTERS), clusters.problem()));
    }
    configuration.members().forEach(member -> addAbsence(member, problems));
    replicas.stream().filter(r -> !isLeftOver(r)).forEach(r -> addHealth(r.summary, problems));
    if (problems.stream().noneMatch(p -> p.conditions.contains(Condition.VOTER_MISSING))) {
      members().forEach(replica -> addMissingVoters(replica.summary, problems));
    }
    if (problems.isEmpty() && leader() == null) {
      problems.add(
          new Problem(name, null, List.of(Condition.NO_LEADER), "the group has no leader"));
    }
    return problems;
  }

  private boolean isNeeded(NodeId member) {
    return configuration.isVoter(member) || configuration.isRejoining(member);
  }

  private void addAbsence(Member member, List<Problem> problems) {
    HostView host = host(member);
    if (host != null && isNeeded(member.id()) && replica(member.id()) == null) {
      String reason =
          host.responds() ? "the host does not run the group" : "the host does not respond";
      problems.add(voterMissing(member.id(), List.of(), reason));
    }
  }

  private void addHealth(GroupSummary replica, List<Problem> problems) {
    List<Condition> conditions =
        replica.health().conditions().stream().filter(c -> !c.isWarning()).toList();
    if (!replica.ready().ok() && isNeeded(replica.node()) && leader() != null) {
      problems.add(voterMissing(replica.node(), conditions, replica.problem()));
    } else if (!replica.problem().isEmpty()) {
      problems.add(new Problem(name, replica.node().value(), conditions, replica.problem()));
    }
  }

  private Problem voterMissing(NodeId voter, List<Condition> others, String reason) {
    List<Condition> conditions = new ArrayList<>(others);
    conditions.add(0, Condition.VOTER_MISSING);
    return new Problem(name, voter.value(), conditions, Condition.VOTER_MISSING + ": " + reason);
  }

  /** The leader also misses voters that are not in {@code --nodes}, or that it cannot reach. */
  private void addMissingVoters(GroupSummary leader, List<Problem> problems) {
    for (NodeStatus.Problem missing : Warnings.missingVoters(leader.health())) {
      problems.add(new Problem(name, null, List.of(missing.condition()), missing.toString()));
    }
  }

  /** Returns whether the cluster of a replica has removed its host. */
  private boolean isLeftOver(Replica replica) {
    return replica.cluster() != null
        && isInCluster(replica)
        && configuration.member(replica.host()) == null;
  }

  /** Returns the facts that are no problem now. Equal texts of several groups have one cause. */
  List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    for (Replica replica : replicas) {
      String warning =
          isLeftOver(replica)
              ? "the host is not a member of group %s. If its replica stays, run balsa groups rebuild %s %s"
                  .formatted(name, name, replica.host())
              : Warnings.others(replica.summary.health());
      if (!warning.isEmpty()) {
        warnings.add(replica.host() + ": " + warning);
      }
    }
    return warnings;
  }

  /** Returns why the group needs its replica on a host, or null. */
  String obstacleToStop(Replica own) {
    if (own.summary.role() == Role.STOPPED || isLeftOver(own)) {
      return null;
    } else if (!own.summary.safeToStop().ok()) {
      return own.summary.safeToStop().reason();
    }
    List<GroupSummary> voters =
        replicas.stream()
            .filter(replica -> Objects.equals(replica.cluster(), own.cluster()))
            .map(Replica::summary)
            .filter(summary -> own.summary.configuration().isVoter(summary.node()))
            .toList();
    for (GroupSummary voter : voters) {
      if (!voter.ready().ok() && !voter.node().equals(own.host())) {
        return voter.node() + " is not ready: " + voter.problem();
      }
    }
    int needed = own.summary.configuration().voters().size();
    return voters.size() < needed
        ? "it has %d voters, but only %d of them run on the hosts in --nodes"
            .formatted(needed, voters.size())
        : null;
  }
}
