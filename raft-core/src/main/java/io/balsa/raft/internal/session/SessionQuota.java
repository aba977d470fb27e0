package io.balsa.raft.internal.session;

import io.balsa.raft.internal.support.Text;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Divides the places for sessions between their owners. An owner gets another session while more
 * places are free than the owner has. So one program that closes no session leaves half of the
 * places to the others.
 */
final class SessionQuota {
  /** The maximum number of sessions. */
  static final int MAX_SESSIONS = 4096;

  /** All open sessions. */
  private final Collection<SessionTable.Session> sessions;

  /** The owner that was last refused a session, until half of its share is free again. */
  private String refused;

  private volatile String problem = "";

  SessionQuota(Collection<SessionTable.Session> sessions) {
    this.sessions = sessions;
  }

  /** Returns the owner that gets no more sessions, in a sentence, or an empty text; thread-safe. */
  String problem() {
    return problem;
  }

  /** Returns whether an owner gets another session. If not, {@link #problem} has the reason. */
  boolean permits(String owner) {
    long own = countOf(owner);
    if (own < MAX_SESSIONS - sessions.size()) {
      return true;
    }
    refused = owner;
    problem =
        ("%s has %d of %d open sessions, and gets no more: restart the program that did not close"
                + " them, or end them with balsa end-sessions %s")
            .formatted(owner, own, sessions.size(), Text.shellWord(owner));
    return false;
  }

  /** Called after the end of a session. */
  void onEnd() {
    if (refused != null && 2 * countOf(refused) < MAX_SESSIONS - sessions.size()) {
      refused = null;
      problem = "";
    }
  }

  private long countOf(String owner) {
    return sessions.stream().filter(s -> s.owner.equals(owner)).count();
  }

  /** Returns the owners with the most sessions, for an error message. */
  String largestOwners() {
    Map<String, Long> counts = new TreeMap<>();
    sessions.forEach(s -> counts.merge(s.owner, 1L, Long::sum));
    return counts.entrySet().stream()
        .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
        .limit(5)
        .map(e -> e.getKey() + " (" + e.getValue() + ")")
        .collect(Collectors.joining(", "));
  }
}
