package io.balsa.raft.examples.lecture.paxos;

import io.balsa.raft.examples.lecture.simulation.Label;
import io.balsa.raft.examples.lecture.simulation.SentMessage.Tone;
import io.balsa.raft.examples.lecture.simulation.World;
import io.balsa.raft.examples.paxos.LogProposer;
import io.balsa.raft.examples.paxos.MultiPaxosServer;
import io.balsa.raft.examples.paxos.Proposal;
import io.balsa.raft.examples.paxos.ProposalNumber;
import java.util.Map;

/** Servers that decide a log of commands. The leader sends heartbeats, as in Raft. */
public final class MultiPaxos extends PaxosProtocol<MultiPaxosServer> {
  private static final int HEARTBEAT_INTERVAL = 50;

  MultiPaxos(World world, int size, boolean hasTimers) {
    super(world, size, hasTimers, id -> new MultiPaxosServer(id, size));
  }

  /** Returns the running leader with the latest number, or null. */
  Node leader() {
    Node latest = null;
    for (Node node : nodes) {
      if (node.isRunning
          && node.server.proposer().isLeader()
          && (latest == null || number(latest).compareTo(number(node)) < 0)) {
        latest = node;
      }
    }
    return latest;
  }

  private ProposalNumber number(Node node) {
    return node.server.proposer().number();
  }

  @Override
  public void tick() {
    super.tick();
    if (world.network().now() % HEARTBEAT_INTERVAL == 0) {
      nodes.stream()
          .filter(node -> node.isRunning && node.server.proposer().isLeader())
          .forEach(this::sendHeartbeat);
    }
  }

  private void sendHeartbeat(Node leader) {
    for (Node node : nodes) {
      if (node != leader) {
        long number = display(leader.server.proposer().number());
        send(leader, node, new Label(Tone.QUIET, "heartbeat", "", number), null);
      }
    }
  }

  /** A leader waits if a message of phase 2 was lost. It repeats phase 1 then. */
  @Override
  boolean isWaiting(MultiPaxosServer server) {
    LogProposer proposer = server.proposer();
    return !proposer.isLeader() || server.log().size() + 1 < proposer.nextSlot();
  }

  @Override
  MultiPaxosServer restarted(MultiPaxosServer server) {
    LogProposer p = server.proposer();
    return new MultiPaxosServer(
        new LogProposer(p.id(), p.majority(), p.number(), Map.of(), p.nextSlot()),
        server.acceptor(),
        server.learner());
  }

  @Override
  Node receiver() {
    return leader();
  }

  @Override
  boolean propose(Node node, String command) {
    boolean leads = node.server.proposer().isLeader();
    perform(node, node.server.propose(command));
    return leads;
  }

  @Override
  String decision(MultiPaxosServer server, String command) {
    return server.log().contains(command) ? command : null;
  }

  @Override
  String role(MultiPaxosServer server) {
    LogProposer proposer = server.proposer();
    if (proposer.isLeader()) {
      return "leader";
    }
    return proposer.number().proposer() == proposer.id() ? "phase 1" : "acceptor";
  }

  @Override
  ProposalNumber promised(MultiPaxosServer server) {
    return server.acceptor().promised();
  }

  @Override
  Map<Integer, Proposal> accepted(MultiPaxosServer server) {
    return server.acceptor().accepted();
  }
}
