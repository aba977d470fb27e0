package io.balsa.raft.examples.lecture.simulation;

import java.util.ArrayList;
import java.util.List;

/** Shows who has agreed to a vote or to an entry, as a row of seats for each group of nodes. */
public final class Agreement {
  private record Group(long yes, int of, String text) {}

  private final long number;
  private final List<Group> groups = new ArrayList<>();

  /**
   * Creates an agreement without groups.
   *
   * @param number the term or proposal number, which determines the color
   */
  public Agreement(long number) {
    this.number = number;
  }

  /**
   * Adds a group.
   *
   * @param yes the number of nodes that have agreed
   * @param of the number of nodes in the group. A majority of them is needed
   * @param text continues a phrase such as "3 of 5"
   */
  public Agreement add(long yes, int of, String text) {
    groups.add(new Group(yes, of, text));
    return this;
  }

  /** Writes this agreement as a field. */
  public void writeTo(Json view) {
    view.startObject("quorum").field("term", number).startList("groups");
    for (Group group : groups) {
      view.startObject()
          .field("yes", group.yes)
          .field("of", group.of)
          .field("text", group.text)
          .endObject();
    }
    view.endList().endObject();
  }
}
