package io.balsa.raft.cli;

import io.balsa.raft.NotExecutedException;
import io.balsa.raft.RaftException;
import io.balsa.raft.cli.view.Failures;
import io.balsa.raft.cli.view.GroupView;
import io.balsa.raft.cli.view.GroupView.Replica;
import io.balsa.raft.cli.view.HostConnections;
import io.balsa.raft.cli.view.HostsView;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.Role;
import io.balsa.raft.status.NodeStatus;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionException;

/** Moves groups from one host to another, each with one membership change. Thread-safe. */
final class GroupMove {
  /** The longest wait for a leader. The old host may have stopped a moment ago. */
  private static final int ELECTION_TIMEOUTS = 10;

  private static final long PAUSE_MILLIS = 100;

  /** The status of the replica at an address. */
  private record Contact(String address, NodeStatus status) {}

  private final HostConnections hosts;
  private final NodeId from;
  private final Member to;

  GroupMove(HostConnections hosts, HostsView view, NodeId from, Member to) {
    if (from.equals(to.id())) {
      throw new IllegalArgumentException(
          "both hosts have the id %s. To change its address in a group, use balsa members add"
              .formatted(from));
    }
    // A leader that is connected to the host already would accept any address.
    Set<String> known = view.addresses(to.id());
    if (!known.isEmpty() && !known.contains(to.address())) {
      throw new IllegalArgumentException(
          ("host %s is already a member of groups at the address %s, not %s. Repeat the"
                  + " command with its current address, or first change the address in each group"
                  + " with balsa members add")
              .formatted(to.id(), String.join(" or ", known), to.address()));
    }
    this.hosts = hosts;
    this.from = from;
    this.to = to;
  }

  /** Moves a group, and blocks until the change is committed. Idempotent. */
  void move(GroupView all) throws InterruptedException {
    GroupView group = all.founded();
    if (group.clusters().areSeveral()) {
      throw new NotExecutedException(group.clusters().problem());
    }
    Contact leader = awaitLeader(group);
    Configuration members = leader.status.configuration();
    if (members.member(from) != null || members.member(to.id()) == null) {
      hosts
          .group(leader.address, group.name())
          .changeConfiguration(current -> moved(group.name(), current))
          .join();
    }
  }

  private Configuration moved(String group, Configuration members) {
    Member old = members.member(from);
    if (old == null) {
      throw new IllegalArgumentException(
          "%s is not a member of group %s. The members are %s"
              .formatted(from, group, members.members()));
    } else if (members.member(to.id()) != null) {
      throw new IllegalArgumentException(
          "%s is a member of group %s already. Choose another host, or use balsa members remove"
              .formatted(to.id(), group));
    }
    Member next = to.withPriority(old.priority());
    if (members.voters().equals(List.of(old))) { // no configuration is without a voter
      return members.withVoter(next).without(from);
    }
    return members.isVoter(from) || members.isRejoining(from)
        ? members.without(from).withVoter(next)
        : members.without(from).withLearner(next);
  }

  /** Also waits for the end of a membership change, for example that of an interrupted command. */
  private Contact awaitLeader(GroupView group) throws InterruptedException {
    long ledAt = System.nanoTime();
    while (true) {
      Contact contact = contact(group);
      Duration limit = contact.status.electionTimeout().multipliedBy(ELECTION_TIMEOUTS);
      if (contact.status.leader() != null) {
        if (contact.status.configuration().isSimple()) {
          return contact;
        }
        ledAt = System.nanoTime();
      } else if (System.nanoTime() - ledAt > limit.toNanos()) {
        throw new NotExecutedException(
            "group %s has no leader. See balsa status --group %s"
                .formatted(group.name(), group.name()));
      }
      Thread.sleep(PAUSE_MILLIS);
    }
  }

  /** Returns the leader, or else a member that passes requests to it, or else any member. */
  private Contact contact(GroupView group) {
    NodeId leader = group.leader();
    Contact best = null;
    RaftException failure =
        new NotExecutedException("no host in --nodes runs a member of group " + group.name());
    List<Replica> leaderFirst =
        group.members().stream()
            .sorted(Comparator.comparing(replica -> !replica.host().equals(leader)))
            .toList();
    for (Replica replica : leaderFirst) {
      try {
        NodeStatus status = hosts.group(replica.address(), group.name()).status().join();
        if (status.role() == Role.LEADER) {
          return new Contact(replica.address(), status);
        } else if (best == null || status.ready().ok()) {
          best = new Contact(replica.address(), status);
        }
      } catch (CompletionException e) {
        failure = Failures.failure(e);
      }
    }
    if (best == null) {
      throw failure;
    }
    return best;
  }
}
