package io.balsa.raft.examples.common;

import io.balsa.raft.model.Configuration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * The members of a cluster, as nodes send them to HTTP clients: {@code n1=host1:7000 voter, ...},
 * or "none" for a node that has not joined a cluster yet.
 *
 * @param all the members, voters first
 */
public record MemberList(List<Member> all) {
  private static final String NONE = "none";
  private static final String SEPARATOR = ", ";

  /** The role of a member in the configuration. */
  enum Kind {
    /** Votes, and counts for quorums. */
    VOTER,

    /** Receives the log, but does not count for quorums. */
    LEARNER,

    /** Lost its data. Becomes a voter again automatically once it has received the log. */
    REJOINING,

    /** Becomes a voter once it has caught up. */
    JOINING,

    /** Is a voter until the current change of the members is complete. */
    LEAVING;

    String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** A member. */
  record Member(String id, String address, Kind kind) {
    private static Member parse(String text) {
      String[] parts = text.split("[= ]", 3);
      if (parts.length < 3) {
        throw new IllegalArgumentException(
            "a member must have the form ID=HOST:PORT KIND: " + text);
      }
      return new Member(parts[0], parts[1], Kind.valueOf(parts[2].toUpperCase(Locale.ROOT)));
    }

    @Override
    public String toString() {
      return id + "=" + address + " " + kind.label();
    }

    private String toJson() {
      return "{\"id\": \"%s\", \"address\": \"%s\", \"kind\": \"%s\"}"
          .formatted(id, address, kind.label());
    }
  }

  static MemberList of(Configuration configuration) {
    List<Member> all = new ArrayList<>();
    add(all, configuration.voters(), Kind.VOTER);
    add(all, configuration.outgoing(), Kind.LEAVING);
    for (io.balsa.raft.model.Member member : configuration.learners()) {
      boolean rejoins = configuration.isRejoining(member.id());
      add(all, List.of(member), rejoins ? Kind.REJOINING : Kind.LEARNER);
    }
    if (configuration.next() != null) {
      add(all, configuration.next().voters(), Kind.JOINING);
    }
    return new MemberList(List.copyOf(all));
  }

  /** Adds members that are not in the list yet. */
  private static void add(
      List<Member> all, Collection<io.balsa.raft.model.Member> members, Kind kind) {
    for (io.balsa.raft.model.Member member : members) {
      String id = member.id().value();
      if (all.stream().noneMatch(m -> m.id.equals(id))) {
        all.add(new Member(id, member.address(), kind));
      }
    }
  }

  /** Parses the output of {@link #toString()}. */
  static MemberList parse(String text) {
    return text.equals(NONE)
        ? new MemberList(List.of())
        : new MemberList(Arrays.stream(text.split(SEPARATOR)).map(Member::parse).toList());
  }

  public boolean contains(String id) {
    return all.stream().anyMatch(member -> member.id.equals(id));
  }

  boolean isVoter(String id) {
    return all.stream().anyMatch(m -> m.id.equals(id) && m.kind == Kind.VOTER);
  }

  /** Returns true if the cluster has exactly these members and all of them are voters. */
  public boolean areVoters(List<String> ids) {
    return all.size() == ids.size() && ids.stream().allMatch(this::isVoter);
  }

  String toJson() {
    return all.stream().map(Member::toJson).collect(Collectors.joining(SEPARATOR, "[", "]"));
  }

  @Override
  public String toString() {
    return all.isEmpty()
        ? NONE
        : all.stream().map(Member::toString).collect(Collectors.joining(SEPARATOR));
  }
}
