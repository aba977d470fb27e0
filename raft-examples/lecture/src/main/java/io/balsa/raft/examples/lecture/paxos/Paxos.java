package io.balsa.raft.examples.lecture.paxos;

import io.balsa.raft.examples.lecture.simulation.World;
import io.balsa.raft.examples.paxos.PaxosServer;
import io.balsa.raft.examples.paxos.Proposal;
import io.balsa.raft.examples.paxos.ProposalNumber;
import io.balsa.raft.examples.paxos.Proposer;
import java.util.Map;

/** Servers that decide one value. At first, each server prefers a value with its own number. */
public final class Paxos extends PaxosProtocol<PaxosServer> {
  Paxos(World world, int size) {
    super(world, size, id -> new PaxosServer(id, size, "x=" + id));
  }

  @Override
  boolean isWaiting(PaxosServer server) {
    return server.log().isEmpty();
  }

  @Override
  PaxosServer restarted(PaxosServer server) {
    return withValue(server, server.proposer().value());
  }

  private static PaxosServer withValue(PaxosServer server, String value) {
    Proposer p = server.proposer();
    return new PaxosServer(
        new Proposer(p.id(), p.majority(), value, p.number(), Map.of()),
        server.acceptor(),
        server.learner());
  }

  @Override
  Node receiver() {
    return nodes.stream().filter(node -> node.isRunning).findFirst().orElse(null);
  }

  @Override
  boolean propose(Node node, String command) {
    world.journal().explain("", "A client asks " + node + " to propose " + command + ".", "");
    node.server = withValue(node.server, command);
    perform(node, node.server.timeout());
    return true;
  }

  @Override
  String decision(PaxosServer server, String command) {
    return server.log().isEmpty() ? null : server.log().get(0);
  }

  @Override
  String role(PaxosServer server) {
    Proposer p = server.proposer();
    if (!server.log().isEmpty() || p.number().proposer() != p.id()) {
      return "acceptor";
    }
    return p.promises().size() < p.majority() ? "phase 1" : "phase 2";
  }

  @Override
  ProposalNumber promised(PaxosServer server) {
    return server.acceptor().promised();
  }

  @Override
  Map<Integer, Proposal> accepted(PaxosServer server) {
    Proposal accepted = server.acceptor().accepted();
    return accepted.equals(Proposal.NONE) ? Map.of() : Map.of(1, accepted);
  }
}
