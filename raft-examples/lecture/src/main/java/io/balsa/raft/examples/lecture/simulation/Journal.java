package io.balsa.raft.examples.lecture.simulation;

import java.util.ArrayList;
import java.util.List;

/** The explanations of all decisions in a run. */
public final class Journal {
  /** The number of explanations that the page shows. */
  private static final int LENGTH = 120;

  /**
   * An explanation of one decision.
   *
   * @param time the time of the decision in milliseconds
   * @param node the node that made the decision, or an empty text for the reader and the client
   * @param text one sentence
   * @param source the place where the literature explains the rule, such as "§3.4", or an empty
   *     text
   * @param isDetail whether only the view with details shows the explanation
   */
  public record Explanation(long time, String node, String text, String source, boolean isDetail) {}

  private final Network network;
  private final List<Explanation> explanations = new ArrayList<>();

  Journal(Network network) {
    this.network = network;
  }

  /** Adds an explanation of an important decision. */
  public void explain(String node, String text, String source) {
    explanations.add(new Explanation(network.now(), node, text, source, false));
  }

  /** Adds an explanation of a decision that is frequent or of little interest. */
  public void explainDetail(String node, String text, String source) {
    explanations.add(new Explanation(network.now(), node, text, source, true));
  }

  /** Returns all explanations of the run, the oldest first. */
  public List<Explanation> explanations() {
    return explanations;
  }

  void writeTo(Json view) {
    view.startList("explanations");
    for (int i = Math.max(0, explanations.size() - LENGTH); i < explanations.size(); i++) {
      Explanation e = explanations.get(i);
      view.startObject()
          .field("id", i)
          .field("time", e.time)
          .field("node", e.node)
          .field("text", e.text)
          .field("source", e.source)
          .field("isDetail", e.isDetail)
          .endObject();
    }
    view.endList();
  }
}
