package io.balsa.raft.examples.lecture.simulation;

/**
 * The surroundings of a protocol.
 *
 * @param network carries the messages and has the clock
 * @param journal takes the explanations
 * @param random the source of all random numbers
 */
public record World(Network network, Journal journal, SeededRandom random) {

  /** Creates an empty world at time 0. */
  static World of(int seed) {
    SeededRandom random = new SeededRandom(seed);
    Network network = new Network(random);
    return new World(network, new Journal(network), random);
  }
}
