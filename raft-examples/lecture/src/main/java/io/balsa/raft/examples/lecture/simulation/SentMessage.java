package io.balsa.raft.examples.lecture.simulation;

import java.util.Locale;

/** A message in flight between two nodes. */
public final class SentMessage {
  /** The colors in which the page draws messages. */
  public enum Tone {
    /** A request for a vote or a promise. */
    REQUEST,
    /** A positive response. */
    YES,
    /** A negative response. */
    NO,
    /** Data for the log. */
    DATA,
    /** A heartbeat or its response. The page does not count them. */
    QUIET
  }

  final int id;
  final long sentAt;
  final String from;
  final String to;
  final Label label;
  final Object content;
  long arrivesAt;
  boolean isLost;
  private boolean isDelayed;

  SentMessage(int id, long sentAt, String from, String to, Label label, Object content) {
    this.id = id;
    this.sentAt = sentAt;
    this.from = from;
    this.to = to;
    this.label = label;
    this.content = content;
  }

  /** Returns the id of the sender. */
  public String from() {
    return from;
  }

  /** Returns the id of the receiver. */
  public String to() {
    return to;
  }

  /** Returns the message as the protocol sent it. */
  public Object content() {
    return content;
  }

  void delay(int milliseconds) {
    arrivesAt += milliseconds;
    isDelayed = true;
  }

  boolean isDelayed() {
    return isDelayed;
  }

  void writeTo(Json view) {
    view.startObject()
        .field("id", id)
        .field("from", from)
        .field("to", to)
        .field("tone", label.tone().name().toLowerCase(Locale.ROOT))
        .field("name", label.name())
        .field("text", label.text())
        .field("term", label.number())
        .field("sentAt", sentAt)
        .field("arrivesAt", arrivesAt)
        .field("isLost", isLost)
        .endObject();
  }
}
