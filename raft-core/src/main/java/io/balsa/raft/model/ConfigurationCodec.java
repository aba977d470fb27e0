package io.balsa.raft.model;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes configurations as text, with one line for each member.
 *
 * <pre>
 *   cluster 6f2c...                    if it is known
 *   voter n1=host1:7000 8d1e...        with the incarnation if it is known
 *   voter n1=host1:7000 8d1e... 5      and the priority if it is not 0
 *   outgoing n2=host2:7000             an outgoing voter of a joint configuration
 *   learner n3=host3:7000
 *   rejoining n4=host4:7000            a learner that lost its disk as a voter
 *   founding n6=host6:7000             a future voter of a new group that serves nothing yet
 *   invited n7=host7:7000              the same, if a majority completes the creation
 *   next-voter n5=host5:7000           a member of the next configuration, while prepared
 *   next-learner n3=host3:7000
 *   next-rejoining n4=host4:7000
 * </pre>
 *
 * <p>All other roles belong to later releases.
 */
final class ConfigurationCodec {
  private static final String CLUSTER = "cluster ";
  private static final String VOTER = "voter";
  private static final String OUTGOING = "outgoing";
  private static final String LEARNER = "learner";
  static final String REJOINING = "rejoining";
  static final String FOUNDING = "founding";
  static final String INVITED = "invited";
  private static final String NEXT = "next-";

  /** The cluster id, and the members before and after a change. */
  private static final int MAX_LINES = 1 + 2 * Configuration.MAX_MEMBERS;

  private ConfigurationCodec() {}

  static String write(Configuration c) {
    StringBuilder s = new StringBuilder();
    if (c.clusterId() != null) {
      s.append(CLUSTER).append(c.clusterId()).append('\n');
    }
    append(s, "", c);
    if (c.next() != null) {
      append(s, NEXT, c.next());
    }
    return s.toString();
  }

  private static void append(StringBuilder s, String prefix, Configuration c) {
    c.voters().forEach(m -> append(s, prefix + VOTER, m));
    c.outgoing().forEach(m -> append(s, prefix + OUTGOING, m));
    c.learners().forEach(m -> append(s, prefix + c.roles().getOrDefault(m.id(), LEARNER), m));
  }

  private static void append(StringBuilder s, String role, Member m) {
    s.append(role).append(' ').append(m);
    if (m.incarnation() != null) {
      s.append(' ').append(m.incarnation());
    }
    if (m.priority() != 0) {
      s.append(' ').append(m.priority());
    }
    s.append('\n');
  }

  static Configuration read(String text) {
    long lines = text.chars().filter(c -> c == '\n').count();
    if (lines > MAX_LINES) {
      throw new IllegalArgumentException(
          "a configuration must have at most %d lines: %d".formatted(MAX_LINES, lines));
    }
    @Nullable UUID clusterId = null;
    List<String> now = new ArrayList<>();
    List<String> next = new ArrayList<>();
    for (String line : text.split("\n")) {
      if (line.startsWith(CLUSTER)) {
        clusterId = UUID.fromString(line.substring(CLUSTER.length()));
      } else if (line.startsWith(NEXT)) {
        next.add(line.substring(NEXT.length()));
      } else {
        now.add(line);
      }
    }
    return half(clusterId, now, next.isEmpty() ? null : half(clusterId, next, null));
  }

  private static Configuration half(
      @Nullable UUID clusterId, List<String> lines, @Nullable Configuration next) {
    List<Member> voters = new ArrayList<>();
    List<Member> outgoing = new ArrayList<>();
    List<Member> learners = new ArrayList<>();
    Map<NodeId, String> roles = new HashMap<>();
    for (String line : lines) {
      int blank = line.indexOf(' ');
      Member member = member(line.substring(blank + 1));
      String role = line.substring(0, Math.max(blank, 0));
      switch (role) {
        case VOTER -> voters.add(member);
        case OUTGOING -> outgoing.add(member);
        case LEARNER -> learners.add(member);
        default -> {
          learners.add(member);
          roles.put(member.id(), role);
        }
      }
    }
    return new Configuration(clusterId, voters, outgoing, learners, roles, next).checked();
  }

  private static Member member(String text) {
    String[] words = text.split(" ", 3); // the member, its incarnation and its priority
    // Not Member.parse, which refuses some addresses that earlier releases have stored.
    int equals = words[0].indexOf('=');
    NodeId id = new NodeId(words[0].substring(0, Math.max(equals, 0)));
    Member member = new Member(id, words[0].substring(equals + 1));
    for (int i = 1; i < words.length; i++) {
      boolean isPriority = words[i].indexOf('-') < 0;
      member =
          isPriority
              ? member.withPriority(Integer.parseInt(words[i]))
              : member.withIncarnation(UUID.fromString(words[i]));
    }
    return member;
  }
}
