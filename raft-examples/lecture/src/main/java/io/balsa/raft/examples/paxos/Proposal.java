package io.balsa.raft.examples.paxos;

import java.util.Collection;

/**
 * A value with the number under which it was proposed.
 *
 * @param number the number
 * @param value the value, or null in {@link #NONE}
 */
public record Proposal(ProposalNumber number, String value) {
  /** The accepted proposal of an acceptor that has not accepted any. */
  public static final Proposal NONE = new Proposal(ProposalNumber.NONE, null);

  /**
   * Selects the value for a new proposal: the value of the latest proposal that a majority of the
   * acceptors reports. This rule keeps a value that may already be decided.
   *
   * @param reported the accepted proposals of a majority of the acceptors
   * @param free the value to propose if none of them has accepted a proposal
   */
  static String selectValue(Collection<Proposal> reported, String free) {
    Proposal latest = NONE;
    for (Proposal proposal : reported) {
      if (latest.number.isBefore(proposal.number)) {
        latest = proposal;
      }
    }
    return latest.equals(NONE) ? free : latest.value;
  }

  @Override
  public String toString() {
    return equals(NONE) ? "none" : value + "@" + number;
  }
}
