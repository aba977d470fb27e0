package io.balsa.raft.core;

import java.util.List;

/**
 * The limits of a {@link Search}. Within them it tries every event in every order. By default it
 * starts with three new voters, fast disks and elections only.
 */
final class Scope {
  static final int NODES = 3;

  private final String name;
  private List<String> voters = List.of("n1", "n2", "n3");
  private List<List<String>> targets = List.of();
  private boolean elected;
  private boolean slowDisks;
  private boolean oneEntry;
  private boolean exactRounds;
  private boolean narrow;
  private int maxTerm = 2;
  private int campaigns = -1;
  private int proposals;
  private int crashes;
  private int heartbeats = -1;
  private int reads;
  private int changes;

  Scope(String name) {
    this.name = name;
  }

  /** No node campaigns beyond this term. */
  Scope maxTerm(int term) {
    maxTerm = term;
    return this;
  }

  /** The total number of campaigns; by default one per term. */
  Scope campaigns(int count) {
    campaigns = count;
    return this;
  }

  /** The total number of commands. */
  Scope proposals(int count) {
    proposals = count;
    return this;
  }

  /** The total number of crashes, at most one of each node. */
  Scope crashes(int count) {
    crashes = count;
    return this;
  }

  /** The total number of reads, at any node. */
  Scope reads(int count) {
    reads = count;
    return this;
  }

  /** The total number of changes, to any of the targets, from an initial configuration. */
  Scope changes(int count, List<String> from, List<List<String>> to) {
    changes = count;
    voters = from;
    targets = to;
    return this;
  }

  /** A save takes time; by default it is durable at once. */
  Scope slowDisks() {
    slowDisks = true;
    return this;
  }

  /** A message carries one entry at most. */
  Scope oneEntryPerMessage() {
    oneEntry = true;
    return this;
  }

  /** n1 leads in term 1, its no-op is committed on all nodes, and no message is in flight. */
  Scope fromLeader() {
    elected = true;
    return this;
  }

  /**
   * Keeps the real rounds and pre-votes, which {@link Moves} and {@link TimeEraser} otherwise
   * simplify. Then heartbeats and campaigns must be limited.
   */
  Scope exactRounds(int count) {
    exactRounds = true;
    heartbeats = count;
    campaigns = count;
    return this;
  }

  /**
   * Searches deeper and less broadly: denials are lost, messages of an earlier term do not arrive,
   * followers forget their leader at once, and a leader sends only entries and its own next
   * campaign. All of that can happen by chance.
   */
  Scope narrow() {
    narrow = true;
    return this;
  }

  int maxTerm() {
    return maxTerm;
  }

  List<String> voters() {
    return voters;
  }

  List<List<String>> targets() {
    return targets;
  }

  boolean isElected() {
    return elected;
  }

  boolean hasSlowDisks() {
    return slowDisks;
  }

  boolean hasExactRounds() {
    return exactRounds;
  }

  boolean isNarrow() {
    return narrow;
  }

  /** The total number of actions of a kind, or -1 if unlimited. */
  int budget(Action.Kind kind) {
    return switch (kind) {
      case PROPOSE -> proposals;
      case CRASH -> crashes;
      case READ -> reads;
      case CHANGE -> changes;
      case HEARTBEAT -> heartbeats;
      case TIMEOUT, CAMPAIGN -> campaigns;
      default -> -1;
    };
  }

  RaftOptions options() {
    return new RaftOptions(3, 1, oneEntry ? 1 : 1 << 20, 4, 8 << 20, 1 << 16, false, false);
  }

  @Override
  public String toString() {
    return name;
  }
}
