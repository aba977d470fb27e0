package io.balsa.raft.examples.paxos;

import java.util.ArrayList;
import java.util.List;

/** A server of Multi-Paxos, which decides a log of commands. */
public record MultiPaxosServer(LogProposer proposer, LogAcceptor acceptor, LogLearner learner)
    implements Server<MultiPaxosServer> {
  /**
   * Creates a server.
   *
   * @param id the id, from 1 on
   * @param servers the number of servers
   */
  public MultiPaxosServer(int id, int servers) {
    this(
        new LogProposer(id, servers / 2 + 1), new LogAcceptor(id), new LogLearner(servers / 2 + 1));
  }

  @Override
  public Step<MultiPaxosServer> receive(PaxosMessage message) {
    Step<LogProposer> p = proposer.receive(message);
    Step<LogAcceptor> a = acceptor.receive(message);
    Step<LogLearner> l = learner.receive(message);
    List<PaxosMessage> messages = new ArrayList<>(p.messages());
    messages.addAll(a.messages());
    messages.addAll(l.messages());
    LogProposer informed = p.state().knowing(a.state().promised());
    return new Step<>(new MultiPaxosServer(informed, a.state(), l.state()), messages);
  }

  @Override
  public Step<MultiPaxosServer> timeout() {
    return with(proposer.prepare(learner.log().size() + 1));
  }

  @Override
  public List<String> log() {
    return learner.log();
  }

  /** Proposes a command, if this server is the leader. */
  public Step<MultiPaxosServer> propose(String command) {
    return with(proposer.propose(command));
  }

  private Step<MultiPaxosServer> with(Step<LogProposer> step) {
    return new Step<>(new MultiPaxosServer(step.state(), acceptor, learner), step.messages());
  }
}
