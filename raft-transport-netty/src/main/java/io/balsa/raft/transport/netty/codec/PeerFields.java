package io.balsa.raft.transport.netty.codec;

/**
 * The field numbers of the messages that {@link OutboundPacket} writes and {@link PacketDecoder}
 * reads by hand. The comments name their messages in {@code raft.proto}.
 */
final class PeerFields {
  // PeerMessage, with either a message of the algorithm or any other packet
  static final int CHANNEL = 1;
  static final int MESSAGE = 2;
  static final int PACKET = 3;

  // AppendEntries
  static final int TERM = 1;
  static final int ROUND = 2;
  static final int PREVIOUS_TERM = 3;
  static final int PREVIOUS_INDEX = 4;
  static final int COMMIT_INDEX = 5;
  static final int ENTRIES = 6;
  static final int LEASE = 7;

  // AppendEntriesAccepted, which also begins with TERM and ROUND
  static final int MATCH_INDEX = 3;

  // Entry
  static final int ENTRY_TERM = 1;
  static final int ENTRY_TYPE = 2;
  static final int ENTRY_DATA = 3;
  static final int ENTRY_TIME = 4;

  // Proposals and Outcomes
  static final int ITEMS = 1;

  // Proposal
  static final int PROPOSAL_ID = 1;
  static final int PROPOSAL_TYPE = 2;
  static final int PROPOSAL_COMMAND = 3;
  static final int PROPOSAL_MAX_RESULT_BYTES = 4;

  // Outcome
  static final int OUTCOME_ID = 1;
  static final int OUTCOME_FAILURE = 2;
  static final int OUTCOME_INDEX = 3;
  static final int OUTCOME_RESPONSE = 4;
  static final int OUTCOME_OFFSET = 5;
  static final int OUTCOME_RESULT_BYTES = 6;
  static final int OUTCOME_CODE = 7;

  private PeerFields() {}
}
