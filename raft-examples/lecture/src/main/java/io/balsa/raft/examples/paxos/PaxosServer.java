package io.balsa.raft.examples.paxos;

import java.util.ArrayList;
import java.util.List;

/** A server of Paxos, which decides one value. */
public record PaxosServer(Proposer proposer, Acceptor acceptor, Learner learner)
    implements Server<PaxosServer> {
  /**
   * Creates a server.
   *
   * @param id the id, from 1 on
   * @param servers the number of servers
   * @param value the value that this server proposes
   */
  public PaxosServer(int id, int servers, String value) {
    this(new Proposer(id, servers / 2 + 1, value), new Acceptor(id), new Learner(servers / 2 + 1));
  }

  @Override
  public Step<PaxosServer> receive(PaxosMessage message) {
    Step<Proposer> p = proposer.receive(message);
    Step<Acceptor> a = acceptor.receive(message);
    Step<Learner> l = learner.receive(message);
    List<PaxosMessage> messages = new ArrayList<>(p.messages());
    messages.addAll(a.messages());
    messages.addAll(l.messages());
    return new Step<>(new PaxosServer(p.state(), a.state(), l.state()), messages);
  }

  @Override
  public Step<PaxosServer> timeout() {
    Step<Proposer> p = proposer.prepare();
    return new Step<>(new PaxosServer(p.state(), acceptor, learner), p.messages());
  }

  @Override
  public List<String> log() {
    return learner.decided() == null ? List.of() : List.of(learner.decided());
  }
}
