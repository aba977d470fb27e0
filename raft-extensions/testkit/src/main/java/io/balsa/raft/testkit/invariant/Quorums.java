package io.balsa.raft.testkit.invariant;

import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Counts quorums without the code of the library, which is under test. */
final class Quorums {
  private Quorums() {}

  /** Returns whether a condition holds for a majority of each half of the configuration. */
  static boolean isQuorum(Configuration configuration, Predicate<NodeId> holds) {
    List<Member> voters = configuration.voters();
    Configuration later = configuration.isPrepared() ? configuration.next() : null;
    boolean isMajority = isMajority(voters, later, holds);
    return isMajority
        && (!configuration.isJoint() || isMajority(configuration.outgoing(), configuration, holds));
  }

  private static boolean isMajority(
      List<Member> half, @Nullable Configuration later, Predicate<NodeId> holds) {
    long count =
        half.stream()
            .filter(member -> later == null || !isAnotherNode(member, later))
            .filter(member -> holds.test(member.id()))
            .count();
    return 2 * count > half.size();
  }

  /** Returns whether the id belongs to a different node in the later configuration. */
  private static boolean isAnotherNode(Member member, Configuration later) {
    return Stream.concat(later.voters().stream(), later.learners().stream())
        .filter(now -> now.id().equals(member.id()))
        .anyMatch(now ->
            now.incarnation() != null
                && member.incarnation() != null
                && !now.incarnation().equals(member.incarnation()));
  }
}
