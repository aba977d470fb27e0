package io.balsa.raft.examples.paxos;

import io.balsa.raft.examples.paxos.Network.Envelope;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiFunction;
import java.util.function.IntFunction;

/**
 * Servers with random timeouts, on a network that loses, repeats and reorders messages. The same
 * seed gives the same run.
 */
final class RandomRun<S extends Server<S>> {
  /** The steps in which a server without rivals completes both phases. */
  private static final int WAVES = 4;

  private static final int SERVERS = 3;

  private final SplittableRandom random;
  private final Network<S> network;
  private final BiFunction<S, Integer, Step<S>> action;
  private List<String> decided = List.of();
  private boolean agreed = true;

  private RandomRun(long seed, IntFunction<S> server, BiFunction<S, Integer, Step<S>> action) {
    random = new SplittableRandom(seed);
    network = new Network<>(SERVERS, server);
    this.action = action;
  }

  /** Each server proposes another value. */
  static RandomRun<PaxosServer> ofPaxos(long seed) {
    return new RandomRun<>(
        seed, id -> new PaxosServer(id, SERVERS, "v" + id), (s, i) -> s.timeout());
  }

  /** All servers break a rule of Paxos. */
  static RandomRun<BrokenServer> ofPaxosWithout(BrokenServer.Rule rule, long seed) {
    return new RandomRun<>(
        seed, id -> new BrokenServer(rule, id, SERVERS, "v" + id), (s, i) -> s.timeout());
  }

  /** The leader proposes commands. Sometimes, another server takes over. */
  static RandomRun<MultiPaxosServer> ofMultiPaxos(long seed) {
    return new RandomRun<>(
        seed,
        id -> new MultiPaxosServer(id, SERVERS),
        (s, i) ->
            s.proposer().isLeader() ? s.propose("c" + i) : i < 100 ? s.timeout() : Step.of(s));
  }

  /** Returns whether no two servers have learned different decisions so far. */
  boolean agreed() {
    return agreed;
  }

  /** Returns all decisions that a server has learned. */
  List<String> decided() {
    return decided;
  }

  /** Takes random steps. */
  void run(int steps) {
    for (int i = 0; i < steps; i++) {
      check(network.server(takeStep()));
    }
  }

  /** Returns the id of the server that has taken the step. */
  private int takeStep() {
    List<Envelope> inFlight = network.inFlight();
    if (inFlight.isEmpty() || random.nextInt(20) == 0) {
      int id = 1 + random.nextInt(network.servers().size());
      network.perform(id, action.apply(network.server(id), random.nextInt(1000)));
      return id;
    }
    int choice = random.nextInt(inFlight.size());
    boolean isRepeated = random.nextInt(10) == 0;
    Envelope envelope = isRepeated ? inFlight.get(choice) : inFlight.remove(choice);
    boolean isLost = random.nextInt(10) == 0;
    if (!isLost) {
      network.deliver(envelope);
    }
    return envelope.to();
  }

  /**
   * Ends all faults. Then one server at a time proposes, without a rival.
   *
   * @return whether all servers have learned the same decisions, at least one
   */
  boolean converges() {
    for (int id = 1; id <= network.servers().size(); id++) {
      // The first attempt may only teach the server a later number.
      for (int attempt = 0; attempt < 2; attempt++) {
        network.perform(id, network.server(id).timeout());
        for (int wave = 0; wave <= WAVES; wave++) {
          network.deliverAll();
          network.servers().forEach(this::check);
        }
      }
    }
    return !decided.isEmpty() && network.servers().stream().allMatch(s -> s.log().equals(decided));
  }

  private void check(S server) {
    List<String> log = server.log();
    int common = Math.min(log.size(), decided.size());
    agreed &= log.subList(0, common).equals(decided.subList(0, common));
    decided = log.size() > common ? log : decided;
  }
}
