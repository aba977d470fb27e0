package io.balsa.raft.examples.paxos;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/**
 * Servers and the messages between them, in one thread. The caller decides when a server reaches
 * its timeout, and which message arrives next, is repeated, or is lost.
 *
 * @param <S> the type of the servers
 */
public final class Network<S extends Server<S>> {
  /** A message in flight. */
  public record Envelope(int from, int to, PaxosMessage message) {}

  private final List<S> servers = new ArrayList<>();
  private final List<Envelope> inFlight = new ArrayList<>();
  private int sent;
  private int stopped;

  /**
   * Creates a network.
   *
   * @param size the number of servers
   * @param server creates the server with an id from 1 to {@code size}
   */
  public Network(int size, IntFunction<S> server) {
    for (int id = 1; id <= size; id++) {
      servers.add(server.apply(id));
    }
  }

  /** Returns the servers, in the order of their ids. */
  public List<S> servers() {
    return servers;
  }

  /** Returns the server with an id. */
  public S server(int id) {
    return servers.get(id - 1);
  }

  /** Returns the messages in flight. The caller may remove or repeat them. */
  public List<Envelope> inFlight() {
    return inFlight;
  }

  /** Returns the number of messages so far, without the messages of a server to itself. */
  public int sent() {
    return sent;
  }

  /** Replaces the state of a server, and sends its messages. */
  public void perform(int id, Step<S> step) {
    servers.set(id - 1, step.state());
    for (PaxosMessage message : step.messages()) {
      for (int to = 1; to <= servers.size(); to++) {
        if (message.receiver() == to || message.receiver() == PaxosMessage.ALL) {
          inFlight.add(new Envelope(id, to, message));
          sent += id == to ? 0 : 1;
        }
      }
    }
  }

  /** Stops a server. It ignores all further messages. */
  public void stop(int id) {
    stopped = id;
  }

  /** Delivers a message. */
  public void deliver(Envelope envelope) {
    if (envelope.to() != stopped) {
      perform(envelope.to(), server(envelope.to()).receive(envelope.message()));
    }
  }

  /** Delivers all messages in flight, which takes half of a round trip. */
  public void deliverAll() {
    List<Envelope> now = List.copyOf(inFlight);
    inFlight.clear();
    now.forEach(this::deliver);
  }
}
