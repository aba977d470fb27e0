package io.balsa.raft.examples.paxos;

import io.balsa.raft.examples.paxos.BrokenServer.Rule;
import io.balsa.raft.examples.paxos.Network.Envelope;
import java.io.PrintStream;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures the termination, the agreement and the cost of Paxos, Multi-Paxos and Raft. */
@Command(
    name = "paxos-comparison",
    description = "Measures the termination, the agreement and the cost of Paxos and Raft.",
    mixinStandardHelpOptions = true)
public final class PaxosComparison implements Runnable {
  private static final int STEPS = 300;

  @Option(
      names = "--seeds",
      description = "The number of random runs for each algorithm, default ${DEFAULT-VALUE}.")
  private int seeds = 10_000;

  private final PrintStream out = System.out;

  private PaxosComparison() {}

  /**
   * Prints the measurements.
   *
   * @param args options, see {@code --help}
   */
  public static void main(String[] args) {
    System.exit(new CommandLine(new PaxosComparison()).execute(args));
  }

  @Override
  public void run() {
    printTermination(1000);
    printAgreement();
    printCommands();
    printLeaderChanges();
  }

  // ---- termination

  private void printTermination(int rounds) {
    Network<PaxosServer> network = duel(rounds);
    boolean isDecided = network.servers().stream().anyMatch(s -> !s.log().isEmpty());
    network.stop(2);
    network.inFlight().clear();
    out.printf("Termination: two proposers, each prevents phase 2 of the other%n");
    out.printf("  after %,d rounds           %s%n", rounds, isDecided ? "decided" : "no decision");
    out.printf(
        "  after one of them stops      decided within %d round trips%n%n",
        decide(network, 1).roundTrips());
  }

  /** Two proposers start phase 1 in turn, each before the other one completes phase 2. */
  static Network<PaxosServer> duel(int rounds) {
    Network<PaxosServer> network = new Network<>(3, id -> new PaxosServer(id, 3, "v" + id));
    for (int i = 0; i < rounds; i++) {
      prepareBeforeRival(network, 1);
      prepareBeforeRival(network, 2);
    }
    return network;
  }

  /** Completes phase 1 of a proposer, before the messages of its rival arrive. */
  private static void prepareBeforeRival(Network<PaxosServer> network, int id) {
    List<Envelope> late = List.copyOf(network.inFlight());
    network.inFlight().clear();
    network.perform(id, network.server(id).timeout());
    network.deliverAll();
    network.deliverAll();
    late.forEach(network::deliver);
  }

  static Cost decide(Network<PaxosServer> network, int id) {
    return Cost.of(
        network::deliverAll,
        network::sent,
        () -> network.perform(id, network.server(id).timeout()),
        () -> !network.server(id).log().isEmpty());
  }

  // ---- agreement

  private void printAgreement() {
    out.printf("Agreement: %,d random runs with lost, repeated and reordered messages%n", seeds);
    printRuns("Paxos", RandomRun::ofPaxos);
    printRuns("Multi-Paxos", RandomRun::ofMultiPaxos);
    printRuns("Paxos without the promise rule", s -> RandomRun.ofPaxosWithout(Rule.PROMISE, s));
    printRuns("Paxos without the value rule", s -> RandomRun.ofPaxosWithout(Rule.VALUE, s));
    printRuns(
        "Paxos with quorums of one acceptor", s -> RandomRun.ofPaxosWithout(Rule.MAJORITY, s));
    out.println();
  }

  private void printRuns(String algorithm, LongFunction<RandomRun<?>> start) {
    int decided = 0;
    int disagreed = 0;
    for (long seed = 0; seed < seeds; seed++) {
      RandomRun<?> run = start.apply(seed);
      run.run(STEPS);
      decided += run.decided().isEmpty() ? 0 : 1;
      disagreed += run.agreed() ? 0 : 1;
    }
    out.printf(
        "  %-36s %,7d runs decide, %,5d of them two values%n", algorithm, decided, disagreed);
  }

  // ---- cost

  private void printCommands() {
    out.println("Cost of a command: round trips until the proposer knows the decision / messages");
    printRow("", "3 servers", "5 servers", "7 servers");
    int[] sizes = {3, 5, 7};
    printCosts(
        "Paxos",
        sizes,
        size -> decide(new Network<>(size, id -> new PaxosServer(id, size, "x")), 1));
    printCosts("Multi-Paxos", sizes, size -> propose(multiPaxos(size)));
    printCosts("Raft", sizes, size -> propose(raft(size)));
    out.println();
  }

  private void printLeaderChanges() {
    out.println("Cost of a new leader with 5 servers, until it knows all earlier decisions");
    printRow("unresolved slots", "0", "1", "10", "100");
    int[] slots = {0, 1, 10, 100};
    printCosts("Multi-Paxos", slots, PaxosComparison::changeMultiPaxosLeader);
    printCosts("Raft, with pre-vote", slots, PaxosComparison::changeRaftLeader);
  }

  private void printCosts(String algorithm, int[] parameters, IntFunction<Cost> measure) {
    printRow(
        algorithm,
        IntStream.of(parameters)
            .mapToObj(measure)
            .map(cost -> cost.roundTrips() + " / " + cost.messages())
            .toArray(String[]::new));
  }

  private void printRow(String title, String... cells) {
    out.printf("  %-20s", title);
    for (String cell : cells) {
      out.printf("%12s", cell);
    }
    out.println();
  }

  static Network<MultiPaxosServer> multiPaxos(int size) {
    Network<MultiPaxosServer> network = new Network<>(size, id -> new MultiPaxosServer(id, size));
    takeOver(network, 1, 0);
    return network;
  }

  static Cost takeOver(Network<MultiPaxosServer> network, int id, int commands) {
    return Cost.of(
        network::deliverAll,
        network::sent,
        () -> network.perform(id, network.server(id).timeout()),
        () ->
            network.server(id).proposer().isLeader()
                && network.server(id).log().size() >= commands);
  }

  static Cost propose(Network<MultiPaxosServer> network) {
    return Cost.of(
        network::deliverAll,
        network::sent,
        () -> network.perform(1, network.server(1).propose("x")),
        () -> !network.server(1).log().isEmpty());
  }

  /** The acceptors have accepted all commands, but the leader stops before it knows this. */
  static Cost changeMultiPaxosLeader(int unresolved) {
    Network<MultiPaxosServer> network = multiPaxos(5);
    for (int i = 0; i < unresolved; i++) {
      network.perform(1, network.server(1).propose("x"));
    }
    network.deliverAll();
    network.inFlight().clear();
    network.stop(1);
    return takeOver(network, 2, unresolved);
  }

  private static RaftCluster raft(int size) {
    RaftCluster raft = new RaftCluster(size);
    takeOver(raft, 1);
    return raft;
  }

  private static Cost takeOver(RaftCluster raft, int id) {
    return Cost.of(
        raft::deliverAll,
        raft::sent,
        raft::timeout,
        () -> raft.isLeader(id) && raft.commitIndex(id) == raft.lastIndex(id));
  }

  private static Cost propose(RaftCluster raft) {
    return Cost.of(
        raft::deliverAll,
        raft::sent,
        () -> raft.propose(1, "x"),
        () -> raft.commitIndex(1) == raft.lastIndex(1));
  }

  /** The followers have all entries, but the leader stops before it knows this. */
  static Cost changeRaftLeader(int unresolved) {
    RaftCluster raft = raft(5);
    for (int i = 0; i < unresolved; i++) {
      raft.propose(1, "x");
    }
    raft.deliverAll();
    raft.stop(1);
    return takeOver(raft, 2);
  }
}
