package io.balsa.raft.internal.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.ResponseLostException;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.internal.fakes.KeptPackets;
import io.balsa.raft.internal.protocol.Failure;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.internal.settings.TestSettings;
import io.balsa.raft.internal.support.ByteBudget;
import io.balsa.raft.model.NodeId;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.LongAccumulator;
import org.junit.jupiter.api.Test;

class ForwardedRequestsTest {
  private static final NodeId LEADER = new NodeId("n2");
  private static final int BATCH_BYTES = 1000;

  private final KeptPackets link = new KeptPackets();
  private final ByteBudget budget = new ByteBudget(1 << 20);
  private final ByteBudget results = new ByteBudget(10);

  private ForwardedRequests life(long seed) {
    return new ForwardedRequests(
        link, BATCH_BYTES, 10, results, new SplittableRandom(seed), TestSettings.measurements());
  }

  private Proposal proposal() {
    return proposal(1);
  }

  private Proposal proposal(int bytes) {
    return new Proposal(
        EntryType.COMMAND,
        new byte[bytes],
        new RequestContext(
            budget, new LongAccumulator(Math::max, 0), Runnable::run, TestSettings.measurements()),
        0);
  }

  private List<Packet.Proposal> sent() {
    return link.proposals().stream().flatMap(List::stream).toList();
  }

  /** The receiver is not the leader, so the proposal is returned. */
  private List<Proposal> refuse(ForwardedRequests forwarding, Packet.Proposal proposal) {
    return forwarding.settle(
        List.of(Packet.Outcome.failed(proposal.id(), Failure.NOT_EXECUTED, "", "")));
  }

  @Test
  void cl02_ignoresResponseFromBeforeRestart() {
    life(1).send(LEADER, List.of(proposal()));
    Packet.Proposal earlier = sent().get(0);
    ForwardedRequests restarted = life(2);
    restarted.send(LEADER, List.of(proposal()));
    assertThat(refuse(restarted, earlier)).isEmpty();
  }

  @Test
  void matchesResponseWithProposal() {
    ForwardedRequests forwarding = life(1);
    Proposal second = proposal();
    forwarding.send(LEADER, List.of(proposal(), second));
    assertThat(refuse(forwarding, sent().get(1))).containsExactly(second);
  }

  @Test
  void rp21_forwardsProposalsInBatches() {
    List<Proposal> proposals =
        List.of(proposal(400), proposal(400), proposal(5000), proposal(1), proposal(1));
    assertThat(life(1).send(LEADER, proposals)).isEqualTo(5);
    assertThat(link.proposals()).extracting(List::size).containsExactly(2, 1, 2);
    assertThat(sent()).extracting(Packet.Proposal::id).doesNotHaveDuplicates();
    assertThat(sent()).extracting(p -> p.command().length).containsExactly(400, 400, 5000, 1, 1);
  }

  @Test
  void rp21_countsForwardedProposals() {
    ForwardedRequests forwarding = life(1);
    List<Proposal> proposals = List.of(proposal(900), proposal(900), proposal(900), proposal(900));
    link.room = 2;
    assertThat(forwarding.send(LEADER, proposals)).isEqualTo(2);
    link.room = 4;
    assertThat(forwarding.send(LEADER, proposals.subList(2, 4))).isEqualTo(2);
    for (int i = 0; i < proposals.size(); i++) {
      assertThat(refuse(forwarding, sent().get(i))).containsExactly(proposals.get(i));
    }
  }

  private List<Packet.Outcome> part(int proposal, long offset, long size, byte... bytes) {
    return List.of(new Packet.Outcome(sent().get(proposal).id(), null, 7, bytes, offset, size, ""));
  }

  @Test
  void reassemblesPartsInAnyOrder() {
    ForwardedRequests forwarding = life(1);
    Proposal proposal = proposal();
    forwarding.send(LEADER, List.of(proposal));
    forwarding.settle(part(0, 1, 3, (byte) 2, (byte) 3));
    assertThat(proposal.future).isNotDone();
    forwarding.settle(part(0, 0, 3, (byte) 1));
    assertThat(proposal.future.getNow(null)).containsExactly(1, 2, 3);
    assertThat(results.taken()).isZero();
  }

  @Test
  void incompleteResultsStayWithinTheBudget() {
    ForwardedRequests forwarding = life(1);
    List<Proposal> proposals = List.of(proposal(), proposal(), proposal(), proposal());
    forwarding.send(LEADER, proposals);
    forwarding.settle(part(0, 0, 6, (byte) 1));
    forwarding.settle(part(1, 0, 6, (byte) 1));
    forwarding.settle(part(1, 1, 2, (byte) 1)); // its request has ended
    forwarding.settle(part(2, 2, 2, (byte) 1));
    forwarding.settle(part(3, 0, -1, (byte) 1));
    for (Proposal lost : proposals.subList(1, 4)) {
      assertThatThrownBy(() -> lost.future.getNow(null))
          .hasCauseInstanceOf(ResponseLostException.class);
    }
    assertThatThrownBy(() -> proposals.get(1).future.getNow(null))
        .hasMessageContaining("for lack of memory");
    assertThat(results.taken()).isEqualTo(6);
    forwarding.onDisconnected(LEADER);
    assertThat(results.taken()).isZero();
  }
}
