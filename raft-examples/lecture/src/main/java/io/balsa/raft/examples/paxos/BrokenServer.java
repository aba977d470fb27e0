package io.balsa.raft.examples.paxos;

import io.balsa.raft.examples.paxos.PaxosMessage.Promise;
import java.util.List;

/** A {@link PaxosServer} that breaks one rule of Paxos, to show that agreement depends on it. */
record BrokenServer(Rule broken, PaxosServer server) implements Server<BrokenServer> {
  /** The rules on which agreement depends. */
  enum Rule {
    /** An acceptor ignores all proposals with a lower number than it has promised. */
    PROMISE,
    /** A proposer takes over the latest accepted value that the acceptors report. */
    VALUE,
    /** A quorum is a majority, so any two quorums share an acceptor. */
    MAJORITY
  }

  BrokenServer(Rule broken, int id, int servers, String value) {
    this(broken, new PaxosServer(id, broken == Rule.MAJORITY ? 1 : servers, value));
  }

  @Override
  public Step<BrokenServer> receive(PaxosMessage message) {
    if (broken == Rule.PROMISE) {
      return broken(withoutPromise().receive(message));
    } else if (broken == Rule.VALUE && message instanceof Promise m) {
      return broken(server.receive(new Promise(m.acceptor(), m.number(), Proposal.NONE)));
    }
    return broken(server.receive(message));
  }

  @Override
  public Step<BrokenServer> timeout() {
    return broken(server.timeout());
  }

  @Override
  public List<String> log() {
    return server.log();
  }

  private PaxosServer withoutPromise() {
    Acceptor acceptor = server.acceptor();
    return new PaxosServer(
        server.proposer(),
        new Acceptor(acceptor.id(), ProposalNumber.NONE, acceptor.accepted()),
        server.learner());
  }

  private Step<BrokenServer> broken(Step<PaxosServer> step) {
    return new Step<>(new BrokenServer(broken, step.state()), step.messages());
  }
}
