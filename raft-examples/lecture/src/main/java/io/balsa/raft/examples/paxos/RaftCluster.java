package io.balsa.raft.examples.paxos;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.core.Effects;
import io.balsa.raft.core.Event;
import io.balsa.raft.core.Message;
import io.balsa.raft.core.Raft;
import io.balsa.raft.core.RaftOptions;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.core.log.RecoveredLog;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * The production algorithm of Balsa on the same simple network as Paxos. Each write is durable at
 * once. The node n1 has the shortest election timeout, then n2, and so on.
 */
final class RaftCluster {
  private record Packet(NodeId from, NodeId to, Message message) {}

  private static final class Node {
    final Raft raft;
    final List<Entry> log = new ArrayList<>();

    Node(Raft raft) {
      this.raft = raft;
    }
  }

  private final Map<NodeId, Node> nodes = new TreeMap<>();
  private final List<Packet> inFlight = new ArrayList<>();
  private int sent;

  RaftCluster(int size) {
    List<Member> members =
        IntStream.rangeClosed(1, size).mapToObj(i -> new Member(id(i), "n" + i + ":7000")).toList();
    Configuration initial = Configuration.of(members);
    for (int i = 1; i <= size; i++) {
      int place = i;
      RaftOptions options = RaftOptions.defaults();
      nodes.put(
          id(i),
          new Node(
              new Raft(
                  id(i),
                  null,
                  options,
                  initial,
                  null,
                  RecoveredLog.EMPTY,
                  b -> Math.min(b - 1, place),
                  null)));
    }
  }

  private static NodeId id(int number) {
    return new NodeId("n" + number);
  }

  int sent() {
    return sent;
  }

  boolean isLeader(int node) {
    return nodes.get(id(node)).raft.role() == Role.LEADER;
  }

  long commitIndex(int node) {
    return nodes.get(id(node)).raft.commitIndex();
  }

  long lastIndex(int node) {
    return nodes.get(id(node)).log.size();
  }

  /** Lets time pass until the first node starts an election. */
  void timeout() {
    while (nodes.values().stream().allMatch(n -> n.raft.role() == Role.FOLLOWER)) {
      nodes.keySet().forEach(id -> step(id, new Event.Tick()));
    }
  }

  void propose(int node, String command) {
    step(id(node), new Event.Propose(EntryType.COMMAND, 0, List.of(command.getBytes(UTF_8))));
  }

  /** Stops a node, and loses all messages in flight. */
  void stop(int node) {
    nodes.remove(id(node));
    inFlight.clear();
  }

  /** Delivers all messages in flight, which takes half of a round trip. */
  void deliverAll() {
    List<Packet> now = List.copyOf(inFlight);
    inFlight.clear();
    now.forEach(p -> step(p.to, new Event.Received(p.from, p.message)));
  }

  private void step(NodeId id, Event event) {
    Node node = nodes.get(id);
    if (node == null) {
      return;
    }
    node.raft.step(event);
    Effects effects = node.raft.takeEffects();
    if (effects.save() != null) {
      for (Entry entry : effects.save().entries()) {
        node.log.subList((int) entry.index() - 1, node.log.size()).clear();
        node.log.add(entry);
      }
    }
    effects.messages().forEach(e -> send(id, e.to(), e.message()));
    for (Effects.Replication r : effects.replications()) {
      int first = (int) r.header().previous().index();
      send(
          id,
          r.to(),
          r.header().withEntries(List.copyOf(node.log.subList(first, (int) r.lastIndex()))));
    }
    if (effects.save() != null) {
      step(id, new Event.Persisted(effects.save().token()));
    }
  }

  private void send(NodeId from, NodeId to, Message message) {
    sent++;
    inFlight.add(new Packet(from, to, message));
  }
}
