package io.balsa.raft.examples.lecture.simulation;

/** The nodes of one protocol, which communicate over a {@link Network}. */
public interface Protocol {

  /** Called when one millisecond has passed. */
  void tick();

  /** Called when a message arrives. A stopped node must ignore it. */
  void receive(SentMessage message);

  /** Returns whether nothing more can happen. Then the time stops. */
  default boolean isOver() {
    return false;
  }

  /**
   * Executes an action of the reader.
   *
   * @param verb the name of the action, without spaces
   * @param first the first argument, or an empty text
   * @param second the second argument, or an empty text
   */
  void act(String verb, String first, String second);

  /**
   * Describes the nodes. The page expects these fields:
   *
   * <ul>
   *   <li>{@code nodes}: a list of objects with the fields of {@link NodeView}.
   *   <li>{@code slots}: a list of objects, one for each index of the log, with {@code index},
   *       {@code copies} (the number of nodes that have the entry, as text) and {@code
   *       isCommitted}.
   *   <li>{@code actions}: a list of objects with {@code action} and {@code label}, for the actions
   *       that concern no single node.
   * </ul>
   */
  void writeTo(Json view);
}
