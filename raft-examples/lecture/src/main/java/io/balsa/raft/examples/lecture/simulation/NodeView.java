package io.balsa.raft.examples.lecture.simulation;

import java.util.List;

/**
 * The description of one node, which the page draws.
 *
 * @param id the id of the node
 * @param tone "calm", "busy", "leading" or "stopped", which determines the look of the node
 * @param role the role of the node, as text
 * @param number the term or proposal number of the node
 * @param timerLeft the milliseconds until the node's timer expires, or 0
 * @param timerLength the longest possible time of the timer
 * @param state the state of the replicated state machine
 * @param snapshotIndex the entries up to this index are replaced by a snapshot, 0 without one
 * @param log the entries of the log
 * @param actions the actions that concern this node
 */
public record NodeView(
    String id,
    String tone,
    String role,
    long number,
    long timerLeft,
    long timerLength,
    String state,
    long snapshotIndex,
    List<LogCell> log,
    List<Action> actions) {

  /**
   * An entry of the log.
   *
   * @param index its index
   * @param number its term or proposal number
   * @param text its content
   * @param isCommitted whether the node knows that the entry is committed
   */
  public record LogCell(long index, long number, String text, boolean isCommitted) {}

  /**
   * An action that the reader can start with a button.
   *
   * @param action the action, as in {@link Run#act}; the page replaces "{command}" by a command
   * @param label the text of the button
   */
  public record Action(String action, String label) {
    /** Writes this action as an item of a list. */
    public void writeTo(Json view) {
      view.startObject().field("action", action).field("label", label).endObject();
    }
  }

  /** Writes this node as an item of a list. */
  public void writeTo(Json view, long now) {
    view.startObject()
        .field("id", id)
        .field("tone", tone)
        .field("role", role)
        .field("term", number)
        .field("state", state)
        .field("snapshot", snapshotIndex);
    if (timerLeft > 0) {
      view.startObject("timer")
          .field("until", now + timerLeft)
          .field("length", timerLength)
          .endObject();
    }
    view.startList("log");
    for (LogCell cell : log) {
      view.startObject()
          .field("index", cell.index)
          .field("term", cell.number)
          .field("text", cell.text)
          .field("isDone", cell.isCommitted)
          .endObject();
    }
    view.endList().startList("actions");
    actions.forEach(action -> action.writeTo(view));
    view.endList().endObject();
  }
}
