package io.balsa.raft.examples.lecture.raft;

import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.examples.lecture.simulation.Agreement;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.Role;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/** Counts who has voted for the present candidates, or has confirmed the leader's last entry. */
final class Ballot {
  private final RaftCluster cluster;

  Ballot(RaftCluster cluster) {
    this.cluster = cluster;
  }

  Agreement agreement() {
    List<Server> running =
        cluster.servers().values().stream().filter(server -> server.raft() != null).toList();
    long term = running.stream().mapToLong(server -> server.raft().term()).max().orElse(0);
    Server leader = cluster.leader();
    boolean isWon = leader != null && leader.raft().term() == term; // a loser may not know it yet
    List<Server> candidates =
        running.stream()
            .filter(s -> !isWon && s.raft().role() == Role.CANDIDATE && s.raft().term() == term)
            .sorted(Comparator.comparing(Server::id))
            .toList();
    Agreement agreement = new Agreement(term);
    for (Server candidate : candidates) {
      count(
          agreement,
          candidate.raft().configuration(),
          id -> hasVotedFor(candidate.id(), term, id),
          "vote for " + candidate.id());
    }
    if (candidates.isEmpty() && leader != null && !leader.disk().entries().isEmpty()) {
      addCopies(agreement, leader);
    }
    return agreement;
  }

  private boolean hasVotedFor(NodeId candidate, long term, NodeId voter) {
    Server server = cluster.servers().get(voter);
    return server != null
        && server.raft() != null
        && server.raft().term() == term
        && candidate.equals(server.raft().votedFor());
  }

  private static void addCopies(Agreement agreement, Server leader) {
    List<Entry> entries = leader.disk().entries();
    Entry last = entries.getLast();
    ToLongFunction<NodeId> matches = Narrator.matches(leader.raft());
    if (last.type() == EntryType.NO_OP) {
      return; // the leader added it without a request
    }
    count(
        agreement,
        leader.raft().configuration(),
        id -> matches.applyAsLong(id) >= last.index(),
        "confirmed " + ServerView.text(last));
  }

  /** Adds one group, or two during joint consensus. */
  private static void count(
      Agreement agreement, Configuration configuration, Predicate<NodeId> agrees, String text) {
    if (configuration.isJoint()) {
      count(agreement, configuration.outgoing(), agrees, "old members " + text);
      count(agreement, configuration.voters(), agrees, "new members " + text);
    } else {
      count(agreement, configuration.voters(), agrees, text);
    }
  }

  private static void count(
      Agreement agreement, List<Member> voters, Predicate<NodeId> agrees, String text) {
    long yes = voters.stream().map(Member::id).filter(agrees).count();
    agreement.add(yes, voters.size(), text);
  }
}
