package io.balsa.raft.examples.lecture.simulation;

import java.util.List;
import java.util.function.BiFunction;

/**
 * A protocol with its scenarios.
 *
 * @param <P> the protocol
 * @param id the name in links
 * @param title the name on the page
 * @param numberName the word for the number of a node, such as "term"
 * @param start creates a given number of nodes for a run without a scenario
 * @param scenarios the scenarios, in the order in which a student should read them
 */
public record Course<P extends Protocol>(
    String id,
    String title,
    String numberName,
    BiFunction<World, Integer, P> start,
    List<Scenario<P>> scenarios) {
  private static final int MAX_SEEDS = 200;

  /** Starts a run without a scenario. */
  public Run<P> explore(int nodes, int seed) {
    Scenario<P> free =
        new Scenario<>(
            nodes + "." + seed,
            "",
            "",
            world -> start.apply(world, nodes),
            protocol -> true,
            List.of(),
            "");
    return new Run<>(this, free, seed);
  }

  /**
   * Starts a scenario, with the first seed that leads to its end.
   *
   * @throws IllegalArgumentException if there is no scenario with this id
   */
  public Run<P> play(String scenario) {
    for (Scenario<P> s : scenarios) {
      if (s.id().equals(scenario)) {
        return new Run<>(this, s, s.steps().isEmpty() ? 1 : seedFor(s));
      }
    }
    throw new IllegalArgumentException("unknown scenario: " + scenario);
  }

  private int seedFor(Scenario<P> scenario) {
    for (int seed = 1; seed <= MAX_SEEDS; seed++) {
      if (Guide.play(List.of(new Run<>(this, scenario, seed))) != null) {
        return seed;
      }
    }
    throw new IllegalStateException("no seed leads to the end of the scenario " + scenario.id());
  }

  /** Writes the title and the scenarios as an item of a list. */
  public void writeTo(Json catalog) {
    catalog
        .startObject()
        .field("id", id)
        .field("title", title)
        .field("numberName", numberName)
        .startList("scenarios");
    for (Scenario<P> s : scenarios) {
      catalog
          .startObject()
          .field("id", s.id())
          .field("title", s.title())
          .field("source", s.source())
          .endObject();
    }
    catalog.endList().endObject();
  }
}
