package io.balsa.raft.examples.lecture.transcript;

import io.balsa.raft.examples.lecture.simulation.NodeView;
import io.balsa.raft.examples.lecture.simulation.NodeView.LogCell;
import io.balsa.raft.model.LogPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The state of one node, derived from its decisions. */
final class RecordedNode {
  private static final List<String> ROLES =
      List.of("follower", "pre-candidate", "candidate", "leader", "stopped");

  private final String id;
  private boolean isRunning = true;
  private boolean hasCrashed;
  private String role = "follower";
  private long term;
  private String vote = "none";
  private long commitIndex;

  /**
   * The term of each entry. The entries up to {@link #compactedIndex} are no longer on the disk.
   */
  private List<Long> log = new ArrayList<>();

  private long compactedIndex;
  private long snapshotIndex;

  /** The last entry that a crash does not delete. */
  private long persistedIndex = Long.MAX_VALUE;

  RecordedNode(String id) {
    this.id = id;
  }

  /** Sets the state that the command "log" or the decision "status" describes. */
  void restore(String newRole, long newTerm, String newVote, long newCommit, List<Long> terms) {
    role = newRole;
    term = newTerm;
    vote = newVote;
    commitIndex = newCommit;
    log = new ArrayList<>(terms);
  }

  void crash() {
    hasCrashed = true;
    isRunning = false;
  }

  /** A node may decide something before it crashes in the same block. */
  void endBlock() {
    isRunning = !hasCrashed;
  }

  void restart() {
    hasCrashed = false;
    isRunning = true;
    role = "follower";
    commitIndex = snapshotIndex;
    truncate(Math.min(persistedIndex, log.size()) + 1);
    releaseDisk();
  }

  void takeSnapshot() {
    snapshotIndex = commitIndex;
  }

  void holdDisk() {
    persistedIndex = log.size();
  }

  void releaseDisk() {
    persistedIndex = Long.MAX_VALUE;
  }

  /**
   * Changes the state by a decision.
   *
   * @param decision a line without the name of the node, such as "append 4@2"
   * @param nodes all nodes by their ids. A line has only the first and the last of several entries,
   *     so the terms between them come from another log.
   * @throws IllegalArgumentException if the decision is unknown
   */
  void decide(String decision, Map<String, RecordedNode> nodes) {
    Line line = Line.of(decision);
    isRunning = !line.word(0).equals("down");
    switch (line.word(0)) {
      case "append" -> {
        String[] range = line.word(1).split("\\.\\.");
        append(position(range[0]), position(range[range.length - 1]), nodes);
      }
      case "truncate" -> truncate(position(line.word(1)).index());
      case "compacts" -> compactedIndex = position(line.word(3)).index();
      case "installs" -> {
        LogPosition last = position(line.word(2).split("\\(")[0]);
        log.clear();
        append(new LogPosition(last.term(), 1), last, nodes);
        compactedIndex = last.index();
        snapshotIndex = last.index();
        commitIndex = Math.max(commitIndex, snapshotIndex);
      }
      case "commit" -> commitIndex = Long.parseLong(line.word(1));
      case "persisted" -> persistedIndex = Long.parseLong(line.word(1));
      case "grants" -> {
        RecordedNode candidate = nodes.get(line.word(1));
        // A vote for a pre-candidate is only a pre-vote.
        if (candidate != null && candidate.role.equals("candidate")) {
          vote = candidate.id;
        }
      }
      case "denies", "refuses", "configuration", "notes:", "down" -> {}
      default -> {
        if (!ROLES.contains(line.word(0))) {
          throw new IllegalArgumentException("unknown decision: " + decision);
        } else if (line.word(1).equals("⇨")) {
          changeRole(line.word(2), line.number("term", 0));
        } else {
          showStatus(line);
        }
      }
    }
  }

  private void changeRole(String newRole, long newTerm) {
    if (newTerm > term) {
      vote = "none";
    }
    role = newRole;
    term = newTerm;
    if (role.equals("candidate")) {
      vote = id;
    }
  }

  /** The first term of the log follows the equals sign, and the others are separate words. */
  private void showStatus(Line line) {
    List<Long> terms = new ArrayList<>(line.numbers(1));
    if (!line.option("log").isEmpty()) {
      terms.add(0, line.number("log", 0));
    }
    long commit = line.number("commit", 0);
    restore(line.word(0), line.number("term", 0), line.option("vote"), commit, terms);
  }

  // ---- the log

  /** Reads a position such as "4@2". */
  static LogPosition position(String text) {
    int at = text.indexOf('@');
    return new LogPosition(
        Long.parseLong(text.substring(at + 1)), Long.parseLong(text.substring(0, at)));
  }

  private void truncate(long index) {
    log = new ArrayList<>(log.subList(0, (int) Math.min(index - 1, log.size())));
  }

  private boolean has(LogPosition position) {
    return position.index() <= log.size() && log.get((int) position.index() - 1) == position.term();
  }

  private void append(LogPosition first, LogPosition last, Map<String, RecordedNode> nodes) {
    List<Long> terms = List.of();
    for (RecordedNode node : nodes.values()) {
      if (node != this && node.has(last)) {
        terms = node.log;
      }
    }
    truncate(first.index());
    for (int index = (int) first.index(); index <= last.index(); index++) {
      log.add(index <= terms.size() ? terms.get(index - 1) : last.term());
    }
  }

  // ---- the view

  /**
   * Describes this node for the page.
   *
   * @param commands the known commands by the position of their entry
   */
  NodeView view(Map<LogPosition, String> commands) {
    List<LogCell> cells = new ArrayList<>();
    for (int index = (int) compactedIndex + 1; index <= log.size(); index++) {
      long entryTerm = log.get(index - 1);
      String text = commands.getOrDefault(new LogPosition(entryTerm, index), "" + entryTerm);
      cells.add(new LogCell(index, entryTerm, text, index <= commitIndex));
    }
    return new NodeView(
        id,
        isRunning ? tone() : "stopped",
        isRunning ? role : "stopped",
        term,
        0,
        0,
        "",
        snapshotIndex,
        cells,
        List.of());
  }

  private String tone() {
    return role.equals("leader") ? "leading" : role.equals("follower") ? "calm" : "busy";
  }

  long term() {
    return term;
  }

  /** Returns the state in the notation of the command "status". */
  String status() {
    StringBuilder terms = new StringBuilder();
    log.forEach(t -> terms.append(terms.isEmpty() ? "" : " ").append(t));
    return isRunning
        ? role + " term=" + term + " vote=" + vote + " commit=" + commitIndex + " log=" + terms
        : "down";
  }
}
