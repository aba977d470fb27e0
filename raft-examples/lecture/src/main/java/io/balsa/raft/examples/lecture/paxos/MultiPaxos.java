package io.balsa.raft.examples.lecture.paxos;

import io.balsa.raft.examples.lecture.simulation.Label;
import io.balsa.raft.examples.lecture.simulation.SentMessage;
import io.balsa.raft.examples.lecture.simulation.SentMessage.Tone;
import io.balsa.raft.examples.lecture.simulation.World;
import io.balsa.raft.examples.paxos.LogProposer;
import io.balsa.raft.examples.paxos.MultiPaxosServer;
import io.balsa.raft.examples.paxos.PaxosMessage;
import io.balsa.raft.examples.paxos.PaxosMessage.Accept;
import io.balsa.raft.examples.paxos.PaxosMessage.Decided;
import io.balsa.raft.examples.paxos.PaxosMessage.InSlot;
import io.balsa.raft.examples.paxos.PaxosMessage.PrepareLog;
import io.balsa.raft.examples.paxos.PaxosMessage.Rejected;
import io.balsa.raft.examples.paxos.Proposal;
import io.balsa.raft.examples.paxos.ProposalNumber;
import io.balsa.raft.examples.paxos.Step;
import java.util.List;
import java.util.Map;

/**
 * Servers that decide a log of commands. The leader sends heartbeats, as in Raft. They also repair
 * the effects of a partition or a crash: a former leader learns that it was replaced, and a server
 * learns that it has missed decisions.
 */
public final class MultiPaxos extends PaxosProtocol<MultiPaxosServer> {
  private static final int HEARTBEAT_INTERVAL = 50;

  /** The number of a leader, and the length of its decided log. */
  private record Heartbeat(ProposalNumber number, int decided) {}

  /** Asks the leader for the decided commands from a slot on. */
  private record CatchUp(int firstSlot) {}

  MultiPaxos(World world, int size) {
    super(world, size, id -> new MultiPaxosServer(id, size));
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
    Heartbeat heartbeat = new Heartbeat(number(leader), leader.server.log().size());
    for (Node node : nodes) {
      if (node != leader) {
        Label label = new Label(Tone.QUIET, "heartbeat", "", display(heartbeat.number));
        send(leader, node, label, heartbeat);
      }
    }
  }

  @Override
  void handle(Node node, SentMessage message) {
    boolean hasLed = node.server.proposer().isLeader();
    if (message.content() instanceof Heartbeat heartbeat) {
      onHeartbeat(node, node(message.from()), heartbeat);
    } else if (message.content() instanceof CatchUp request) {
      onCatchUp(node, node(message.from()), request.firstSlot);
    } else {
      super.handle(node, message);
    }
    if (hasLed && !node.server.proposer().isLeader()) {
      String reason = ", because it has learned of the later number " + display(number(node)) + ".";
      world.journal().explain(node.toString(), node + " stops leading" + reason, "§3");
    }
  }

  /** An acceptor treats a heartbeat like a Prepare, but the leader needs only a rejection. */
  private void onHeartbeat(Node node, Node leader, Heartbeat heartbeat) {
    Step<MultiPaxosServer> step = node.server.receive(new PrepareLog(heartbeat.number, 1));
    List<PaxosMessage> rejections =
        step.messages().stream().filter(m -> m instanceof Rejected).toList();
    perform(node, new Step<>(step.state(), rejections));
    int slot = firstMissingSlot(node.server);
    if (rejections.isEmpty() && slot <= heartbeat.decided) {
      String text = node + " asks the leader for the decided commands from slot " + slot + " on.";
      world.journal().explain(node.toString(), text, "§2.3");
      Label label =
          new Label(Tone.REQUEST, "catch-up from slot " + slot, "", display(heartbeat.number));
      send(node, leader, label, new CatchUp(slot));
    }
  }

  /** Returns the first slot whose decided command a server does not know, or has not accepted. */
  private int firstMissingSlot(MultiPaxosServer server) {
    int slot = 1;
    for (String command : server.log()) {
      if (!command.equals(accepted(server).getOrDefault(slot, Proposal.NONE).value())) {
        break;
      }
      slot++;
    }
    return slot;
  }

  /**
   * Repeats phase 2, and tells one server the decision. A decided value is safe with any number.
   */
  private void onCatchUp(Node leader, Node node, int firstSlot) {
    if (leader.server.proposer().isLeader()) {
      List<String> log = leader.server.log();
      for (int slot = firstSlot; slot <= log.size(); slot++) {
        String command = log.get(slot - 1);
        PaxosMessage accept = new InSlot(slot, new Accept(new Proposal(number(leader), command)));
        perform(leader, new Step<>(leader.server, List.of(accept)));
        send(leader, node, new InSlot(slot, new Decided(command)));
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
    return proposer.promises().isEmpty() ? "acceptor" : "phase 1"; // it has its own promise at once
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
