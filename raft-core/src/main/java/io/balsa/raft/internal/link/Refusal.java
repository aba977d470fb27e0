package io.balsa.raft.internal.link;

/** The reason why a node does not accept the packets of another node. */
enum Refusal {
  OTHER_CLUSTER("it belongs to another cluster with the same name"),
  OTHER_FOUNDERS("it was started with another list of members, or another digest() of its state"),
  OTHER_INCARNATION(
      "it has lost its data, or uses another directory. A leader adds it again, but an election"
          + " needs a majority of the former directories. If these are gone for good, see"
          + " \"Majority lost\" in docs/operate/runbooks.md"),
  NOT_AWAITED("this node waits for another cluster"),
  UNKNOWN_NODE("it is not among the members that this node knows"),
  DUPLICATE(
      "an older process uses the data directory of this node, or a copy, so this node neither votes"
          + " nor acknowledges entries. Stop one of the two processes");

  final String reason;

  Refusal(String reason) {
    this.reason = reason;
  }

  /** Returns whether a change of the members can end the refusal. */
  boolean isOfSameCluster() {
    return this == OTHER_INCARNATION || this == UNKNOWN_NODE;
  }

  /** Returns whether the refusal is usual while a node joins, and so is not reported. */
  boolean isQuiet() {
    return this == NOT_AWAITED || this == UNKNOWN_NODE;
  }
}
