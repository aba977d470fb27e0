package io.balsa.raft.examples.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.examples.paxos.StateSearch.Report;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * No two servers decide different values: in every state that three servers can reach with a few
 * proposals, and in random runs. If Paxos breaks one of its rules, both checks find it.
 */
@Tag("slow")
class AgreementTest {
  private static final int MAJORITY = 2;
  private static final int RUNS = 300;
  private static final int STEPS = 500;

  @Test
  void paxosAgreesInEveryState() {
    Report report =
        new StateSearch<PaxosServer>(MAJORITY, s -> prepareOnce(s, s.proposer().number()))
            .run(new Network<>(3, id -> new PaxosServer(id, 3, "v" + id)).servers());
    assertThat(report.violation()).isEmpty();
    assertThat(report.states()).isGreaterThan(100_000);
  }

  /** Server 1 leads. While it proposes two commands, server 2 may take over. */
  @Test
  void multiPaxosAgreesInEveryState() {
    Network<MultiPaxosServer> network = new Network<>(3, id -> new MultiPaxosServer(id, 3));
    network.perform(1, network.server(1).timeout());
    network.deliverAll();
    network.deliverAll();
    assertThat(network.server(1).proposer().isLeader()).isTrue();

    Report report =
        new StateSearch<>(MAJORITY, AgreementTest::proposeOrTakeOver).run(network.servers());
    assertThat(report.violation()).isEmpty();
    assertThat(report.states()).isGreaterThan(40_000);
  }

  private static List<Step<MultiPaxosServer>> proposeOrTakeOver(MultiPaxosServer server) {
    LogProposer proposer = server.proposer();
    return switch (proposer.id()) {
      case 1 -> proposer.nextSlot() <= 2 ? List.of(server.propose("c")) : List.of();
      case 2 -> proposer.number().proposer() == 2 ? List.of() : List.of(server.timeout());
      default -> List.of();
    };
  }

  @ParameterizedTest
  @EnumSource
  void searchFindsBrokenRule(BrokenServer.Rule rule) {
    Report report =
        new StateSearch<BrokenServer>(MAJORITY, AgreementTest::prepareOneOfTwo)
            .run(new Network<>(3, id -> new BrokenServer(rule, id, 3, "v" + id)).servers());
    assertThat(report.violation()).hasSizeGreaterThan(5);
  }

  private static List<Step<BrokenServer>> prepareOneOfTwo(BrokenServer server) {
    Proposer proposer = server.server().proposer();
    return proposer.id() == 3 ? List.of() : prepareOnce(server, proposer.number());
  }

  private static <S extends Server<S>> List<Step<S>> prepareOnce(S server, ProposalNumber number) {
    return number.equals(ProposalNumber.NONE) ? List.of(server.timeout()) : List.of();
  }

  @Test
  void paxosAgreesInRandomRuns() {
    for (int seed = 0; seed < RUNS; seed++) {
      check(RandomRun.ofPaxos(seed), seed);
    }
  }

  @Test
  void multiPaxosAgreesInRandomRuns() {
    int decisions = 0;
    for (int seed = 0; seed < RUNS; seed++) {
      RandomRun<MultiPaxosServer> run = RandomRun.ofMultiPaxos(seed);
      check(run, seed);
      decisions += run.decided().size();
    }
    assertThat(decisions).isGreaterThan(5 * RUNS);
  }

  private static void check(RandomRun<?> run, int seed) {
    run.run(STEPS);
    assertThat(run.converges()).as("seed %d converges", seed).isTrue();
    assertThat(run.agreed()).as("seed %d keeps agreement", seed).isTrue();
  }

  @ParameterizedTest
  @EnumSource
  void randomRunsFindBrokenRule(BrokenServer.Rule rule) {
    boolean agreed = true;
    for (int seed = 0; seed < RUNS && agreed; seed++) {
      RandomRun<BrokenServer> run = RandomRun.ofPaxosWithout(rule, seed);
      run.run(STEPS);
      agreed = run.agreed();
    }
    assertThat(agreed).isFalse();
  }
}
