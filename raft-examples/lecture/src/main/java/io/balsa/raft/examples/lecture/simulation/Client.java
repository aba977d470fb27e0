package io.balsa.raft.examples.lecture.simulation;

import io.balsa.raft.examples.lecture.simulation.SentMessage.Tone;

/** The client outside the cluster. The page shows its requests and the responses as messages. */
public final class Client {
  private static final String ID = "client";

  /** The kinds of requests. */
  public enum Kind {
    WRITE,
    /** A linearizable read. */
    READ,
    /** A read of the node's own variables, without a question to the other nodes. */
    READ_OLD
  }

  /**
   * A request.
   *
   * @param command the command of a write, otherwise an empty text
   */
  public record Request(Kind kind, String command) {}

  /**
   * A response.
   *
   * @param text the result for the reader
   */
  public record Response(String text) {}

  private final Network network;
  private String name = "Client";
  private String text = "";
  private int unanswered;

  public Client(Network network) {
    this.network = network;
  }

  /**
   * Gives the client a name and a sentence, in which underscores stand for spaces. Both stay until
   * the next request.
   */
  public void say(String newName, String sentence) {
    name = newName;
    text = sentence.replace('_', ' ');
  }

  /**
   * Sends a request.
   *
   * @param number the term or proposal number of the receiver, which determines the color
   */
  public void send(String to, long number, Request request) {
    unanswered++;
    boolean isWrite = request.kind == Kind.WRITE;
    String question = isWrite ? request.command : "?";
    name = "Client";
    text = isWrite ? "sets " + request.command : "reads on " + to;
    Label label = new Label(isWrite ? Tone.DATA : Tone.REQUEST, "request", question, number);
    network.sendForClient(ID, to, label, request);
  }

  /** Returns whether a request has no response yet. */
  public boolean isWaiting() {
    return unanswered > 0;
  }

  /** Sends the result of a request from a node to the client. */
  public void respond(String from, Tone tone, String text, long number) {
    Label label = new Label(tone, "response", text, number);
    network.sendForClient(from, ID, label, new Response(text));
  }

  public void receive(Response response) {
    unanswered--;
    if (name.equals("Client")) {
      text = response.text;
    }
  }

  public void writeTo(Json view) {
    if (!text.isEmpty()) {
      view.startObject("client").field("name", name).field("text", text).endObject();
    }
  }
}
