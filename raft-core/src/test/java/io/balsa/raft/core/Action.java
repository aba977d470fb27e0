package io.balsa.raft.core;

import io.balsa.raft.model.NodeId;

/**
 * An action of one node in a {@link Search}.
 *
 * @param kind the kind of action
 * @param argument the number of a packet, a command, a set of members or the remains of a disk;
 *     otherwise 0
 */
record Action(Kind kind, int argument) {
  enum Kind {
    DELIVER,
    PERSIST,
    TIMEOUT,
    CAMPAIGN,
    FORGET,
    HEARTBEAT,
    STEP_DOWN,
    CRASH,
    PROPOSE,
    READ,
    CHANGE
  }

  private static final Kind[] KINDS = Kind.values();

  int code() {
    return (kind.ordinal() << 26) | argument;
  }

  static Action of(int code) {
    return new Action(KINDS[code >>> 26], code & ((1 << 26) - 1));
  }

  static Kind kind(int code) {
    return KINDS[code >>> 26];
  }

  /** the position of n1 is 0 */
  static int place(NodeId id) {
    return id.value().charAt(1) - '1';
  }
}
