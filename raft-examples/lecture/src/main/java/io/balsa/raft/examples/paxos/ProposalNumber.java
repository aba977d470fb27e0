package io.balsa.raft.examples.paxos;

/**
 * The number of a proposal. Two proposers never use the same number, because the number contains
 * the id of the proposer.
 *
 * @param round the more significant part of the number
 * @param proposer the id of the proposer, from 1 on
 */
public record ProposalNumber(int round, int proposer) implements Comparable<ProposalNumber> {
  /** A number before all others. */
  public static final ProposalNumber NONE = new ProposalNumber(0, 0);

  /** Returns the first number of a proposer after this one. */
  ProposalNumber next(int id) {
    return new ProposalNumber(round + 1, id);
  }

  boolean isBefore(ProposalNumber other) {
    return compareTo(other) < 0;
  }

  @Override
  public int compareTo(ProposalNumber other) {
    return round == other.round
        ? Integer.compare(proposer, other.proposer)
        : Integer.compare(round, other.round);
  }

  @Override
  public String toString() {
    return round + "." + proposer;
  }
}
