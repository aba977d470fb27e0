package io.balsa.raft.examples.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.examples.paxos.Network.Envelope;
import io.balsa.raft.examples.paxos.PaxosMessage.Accept;
import io.balsa.raft.examples.paxos.PaxosMessage.Accepted;
import io.balsa.raft.examples.paxos.PaxosMessage.InSlot;
import io.balsa.raft.examples.paxos.PaxosMessage.Rejected;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The situations that a lecture about Paxos explains, one test for each. */
class PaxosScenariosTest {
  private static final ProposalNumber EARLIER = new ProposalNumber(1, 1);
  private static final ProposalNumber LATER = new ProposalNumber(1, 2);

  @Test
  void acceptorIgnoresProposalBelowItsPromise() {
    Acceptor acceptor = new Acceptor(3).receive(new PaxosMessage.Prepare(LATER)).state();
    Step<Acceptor> step = acceptor.receive(new Accept(new Proposal(EARLIER, "x")));
    assertThat(step.state()).isEqualTo(acceptor);
    assertThat(step.messages()).containsExactly(new Rejected(EARLIER, LATER));
  }

  /** All messages that announce the decision are lost. */
  @Test
  void laterProposerKeepsDecidedValue() {
    Network<PaxosServer> network = new Network<>(3, id -> new PaxosServer(id, 3, "v" + id));
    network.perform(1, network.server(1).timeout());
    while (network.server(1).log().isEmpty()) {
      assertThat(Thread.interrupted()).as("the test has timed out").isFalse();
      network.deliverAll();
    }
    network.inFlight().clear();
    PaxosComparison.decide(network, 2);
    assertThat(network.server(2).log()).containsExactly("v1");
    assertThat(network.server(2).acceptor().accepted()).isEqualTo(new Proposal(LATER, "v1"));
  }

  @Test
  void duellingProposersDecideNothingUntilOneStops() {
    Network<PaxosServer> network = PaxosComparison.duel(100);
    assertThat(network.servers()).extracting(PaxosServer::log).containsOnly(List.of());
    network.stop(2);
    network.inFlight().clear();
    assertThat(PaxosComparison.decide(network, 1).roundTrips()).isEqualTo(2);
  }

  @Test
  void stableLeaderSkipsPhase1() {
    Network<MultiPaxosServer> network = PaxosComparison.multiPaxos(5);
    assertThat(PaxosComparison.propose(network)).isEqualTo(new Cost(2, 12));
  }

  /** Server 1 stops after the command of slot 2 was lost, and before it knows any decision. */
  @Test
  void newLeaderResolvesSlotsAndFillsHole() {
    Network<MultiPaxosServer> network = PaxosComparison.multiPaxos(3);
    for (String command : List.of("a", "b", "c")) {
      network.perform(1, network.server(1).propose(command));
    }
    network.inFlight().removeIf(e -> isAcceptOf(2, e));
    network.deliverAll();
    network.inFlight().removeIf(e -> e.message() instanceof InSlot m && isVote(m));
    network.stop(1);
    PaxosComparison.takeOver(network, 2, 3);
    assertThat(network.server(3).log()).containsExactly("a", LogProposer.NO_OP, "c");
  }

  private static boolean isAcceptOf(int slot, Envelope envelope) {
    return envelope.message() instanceof InSlot m
        && m.slot() == slot
        && m.message() instanceof Accept;
  }

  private static boolean isVote(InSlot message) {
    return message.message() instanceof Accepted;
  }

  @Test
  void leaderChangeCostsMessagesForEachUnresolvedSlot() {
    assertThat(PaxosComparison.changeMultiPaxosLeader(0)).isEqualTo(new Cost(2, 7));
    assertThat(PaxosComparison.changeMultiPaxosLeader(10)).isEqualTo(new Cost(4, 7 + 10 * 11));
    assertThat(PaxosComparison.changeRaftLeader(10)).isEqualTo(PaxosComparison.changeRaftLeader(0));
  }
}
