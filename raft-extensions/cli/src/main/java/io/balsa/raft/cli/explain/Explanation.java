package io.balsa.raft.cli.explain;

import io.balsa.raft.model.NodeId;
import io.balsa.raft.status.NodeEvent;
import java.time.Instant;
import java.util.List;

/**
 * The answer to a question about a cluster.
 *
 * @param answer one or more sentences. They say so if the events do not show the reason
 * @param evidence the events that lead to the answer, the causes before their effects
 */
public record Explanation(String answer, List<Evidence> evidence) {
  public Explanation {
    evidence = evidence.stream().distinct().toList();
  }

  /**
   * An event that supports an answer.
   *
   * @param node the node that recorded the event
   * @param time the time of the event on the clock of this node
   * @param text the text of the event
   */
  public record Evidence(NodeId node, Instant time, String text) {
    Evidence(NodeId node, NodeEvent event) {
      this(node, event.time(), event.text());
    }
  }
}
