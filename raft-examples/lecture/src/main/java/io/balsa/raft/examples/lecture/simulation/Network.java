package io.balsa.raft.examples.lecture.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * A simulated network with a clock in milliseconds. Each direction of a link delivers its messages
 * in order, unless a message is delayed separately.
 */
public final class Network {
  private static final int LEAST_LATENCY = 10;
  private static final int LATENCY_RANGE = 6;

  /** The additional latency of a message that the reader delays. */
  private static final int DELAY = 100;

  private final SeededRandom random;
  private final List<SentMessage> inFlight = new ArrayList<>();
  private final Set<String> cutLinks = new TreeSet<>();
  private long now;
  private int lastId;
  private int arrivals;

  /** The messages since the last action of the reader, without heartbeats. */
  private int count;

  private boolean isCounting;

  private int lossPercent;
  private int slowness = 1;

  Network(SeededRandom random) {
    this.random = random;
  }

  /** Returns the milliseconds since the start of the run. */
  public long now() {
    return now;
  }

  /**
   * Sends a message. The network may lose it.
   *
   * @param from the sender
   * @param to the receiver
   * @param label describes the message to the reader
   * @param content the message, which the receiver gets unchanged
   */
  public void send(String from, String to, Label label, Object content) {
    SentMessage message = new SentMessage(++lastId, now, from, to, label, content);
    message.arrivesAt = now + (long) slowness * (LEAST_LATENCY + random.nextInt(LATENCY_RANGE));
    for (SentMessage earlier : inFlight) {
      if (earlier.from.equals(from) && earlier.to.equals(to) && !earlier.isDelayed()) {
        message.arrivesAt = Math.max(message.arrivesAt, earlier.arrivesAt);
      }
    }
    message.isLost = random.nextInt(100) < lossPercent || cutLinks.contains(link(from, to));
    inFlight.add(message);
    count += isCounting && label.tone() != SentMessage.Tone.QUIET ? 1 : 0;
  }

  /**
   * Sends a message between the client and a node. It always takes the same time, and is never lost
   * or counted.
   */
  public void sendForClient(String from, String to, Label label, Object content) {
    SentMessage message = new SentMessage(++lastId, now, from, to, label, content);
    message.arrivesAt = now + (long) slowness * LEAST_LATENCY;
    inFlight.add(message);
  }

  /** Counts the messages from now on. */
  void restartCount() {
    isCounting = true;
    count = 0;
  }

  /**
   * Shows a message in the middle of its way.
   *
   * @param milliseconds the time until it arrives
   */
  public void show(String from, String to, Label label, boolean isLost, int milliseconds) {
    SentMessage message = new SentMessage(++lastId, now - milliseconds, from, to, label, null);
    message.arrivesAt = now + milliseconds;
    message.isLost = isLost;
    inFlight.add(message);
  }

  /** Passes one millisecond. Returns the messages that arrive, in the order of their sending. */
  List<SentMessage> tick() {
    now++;
    List<SentMessage> arrived = new ArrayList<>();
    for (SentMessage message : inFlight) {
      if (message.arrivesAt <= now) {
        arrived.add(message);
      }
    }
    inFlight.removeAll(arrived);
    arrivals += arrived.size();
    arrived.removeIf(message -> message.isLost);
    return arrived;
  }

  /** Returns the number of messages that were sent or have arrived. */
  int events() {
    return lastId + arrivals;
  }

  /** Returns whether a certain message is in flight. */
  public boolean carries(Predicate<SentMessage> message) {
    return inFlight.stream().anyMatch(message);
  }

  boolean hasCuts() {
    return !cutLinks.isEmpty();
  }

  private static String link(String from, String to) {
    return from + ">" + to;
  }

  /** Executes an action of the reader. Returns false if the action does not concern the network. */
  public boolean act(String verb, String first, String second) {
    switch (verb) {
      case "cut" -> cut(first, second);
      case "separate" -> separate(first.split(","), second.split(","));
      case "mend" -> cutLinks.remove(link(first, second));
      case "mendall" -> cutLinks.clear();
      case "lose" -> message(first).isLost = true;
      case "delay" -> message(first).delay(DELAY);
      case "loss" -> lossPercent = Integer.parseInt(first);
      case "slowness" -> slowness = Integer.parseInt(first);
      default -> {
        return false;
      }
    }
    return true;
  }

  /** Cuts all links between two groups of nodes, in both directions. */
  private void separate(String[] group, String[] others) {
    for (String node : group) {
      for (String other : others) {
        cut(node, other);
        cut(other, node);
      }
    }
  }

  private void cut(String from, String to) {
    cutLinks.add(link(from, to));
    for (SentMessage message : inFlight) {
      message.isLost |= message.from.equals(from) && message.to.equals(to);
    }
  }

  /** Returns the message; one that has arrived meanwhile is no longer part of the network. */
  private SentMessage message(String id) {
    for (SentMessage message : inFlight) {
      if (message.id == Integer.parseInt(id)) {
        return message;
      }
    }
    return new SentMessage(0, now, "", "", null, null);
  }

  void writeTo(Json view) {
    view.field("now", now)
        .field("messageCount", count)
        .field("loss", lossPercent)
        .field("slowness", slowness);
    view.startList("cuts");
    for (String link : cutLinks) {
      int end = link.indexOf('>');
      view.startObject()
          .field("from", link.substring(0, end))
          .field("to", link.substring(end + 1))
          .endObject();
    }
    view.endList().startList("messages");
    inFlight.forEach(message -> message.writeTo(view));
    view.endList();
  }
}
