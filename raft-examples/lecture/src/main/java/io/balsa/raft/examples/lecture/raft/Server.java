package io.balsa.raft.examples.lecture.raft;

import io.balsa.raft.core.Effects;
import io.balsa.raft.core.Event;
import io.balsa.raft.core.Message;
import io.balsa.raft.core.Raft;
import io.balsa.raft.core.RaftOptions;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.examples.lecture.simulation.Client;
import io.balsa.raft.examples.lecture.simulation.Label;
import io.balsa.raft.examples.lecture.simulation.SentMessage.Tone;
import io.balsa.raft.examples.lecture.simulation.World;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.Role;
import io.balsa.raft.model.SnapshotMetadata;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/**
 * One node: drives the algorithm, writes its saves to the {@link Disk}, and applies committed
 * entries to the state machine.
 */
final class Server {
  /** A tick is a millisecond. A message carries one entry, so that the reader can follow it. */
  static final RaftOptions OPTIONS =
      new RaftOptions(150, 50, 1, 64, 1 << 20, 1 << 16, false, false);

  /** The time after which a lost request for a snapshot is repeated. */
  private static final int FETCH_INTERVAL = 100;

  /** The requests of the client that wait for their index, by index. */
  private final Map<Long, Long> readable = new TreeMap<>();

  /** Requests the data of a snapshot from the leader. */
  private record SnapshotRequest() {}

  private final NodeId id;
  private final Disk disk;
  private final World world;
  private final Client client;
  private final Narrator narrator;

  /** The running algorithm, or null while the node is stopped. */
  private Raft raft;

  private Variables variables;
  private Snapshot received;
  private boolean isAnsweringHeartbeat;
  private long fetchedAt;
  private long lastRequest;

  Server(NodeId id, Disk disk, World world, Client client) {
    this.id = id;
    this.disk = disk;
    this.world = world;
    this.client = client;
    narrator = new Narrator(world.journal());
    start();
  }

  void start() {
    Snapshot latest = disk.snapshot();
    raft =
        new Raft(
            id,
            null,
            OPTIONS,
            disk.initial(),
            latest == null ? null : latest.metadata(),
            disk.restore(),
            world.random()::nextInt,
            narrator);
    variables = new Variables(disk.snapshot());
    fetchedAt = -FETCH_INTERVAL;
    step(new Event.Tick());
  }

  /**
   * Receives a heartbeat of a leader that has crashed since. Without it, the first timers of a new
   * cluster would be much shorter than all later ones.
   */
  void hearFormerLeader() {
    Message heartbeat =
        new Message.AppendEntries(raft.term(), 1, LogPosition.ZERO, 0, List.of(), false);
    raft.step(new Event.Received(new NodeId("n0"), heartbeat));
    raft.takeEffects(); // only the response
  }

  void stop() {
    raft = null;
  }

  NodeId id() {
    return id;
  }

  Disk disk() {
    return disk;
  }

  /** Returns the running algorithm, or null. */
  Raft raft() {
    return raft;
  }

  Variables variables() {
    return variables;
  }

  boolean isLeader() {
    return raft != null && raft.role() == Role.LEADER;
  }

  void step(Event event) {
    if (raft != null) {
      narrator.before(raft.configuration());
      raft.step(event);
      while (perform(raft.takeEffects())) {}
    }
  }

  /** Returns whether the algorithm may have further effects. */
  private boolean perform(Effects effects) {
    Effects.Save save = effects.save();
    if (save != null) {
      disk.write(save, received);
      if (save.snapshot() != null) {
        variables = new Variables(received);
      }
      save.entries().forEach(entry -> narrator.appended(raft, entry));
    }
    for (Effects.Envelope envelope : effects.messages()) {
      send(envelope.to(), envelope.message());
    }
    for (Effects.Replication replication : effects.replications()) {
      replicate(replication);
    }
    if (effects.fetch() != null && world.network().now() - fetchedAt >= FETCH_INTERVAL) {
      fetchedAt = world.network().now();
      String leader = effects.fetch().from().value();
      Label label = new Label(Tone.REQUEST, "request for snapshot", "", raft.term());
      world.network().send(id.value(), leader, label, new SnapshotRequest());
    }
    if (effects.compactionIndex() > 0) {
      disk.compact(effects.compactionIndex());
    }
    for (Effects.Completed completed : effects.completed()) {
      if (completed.failure() != null) {
        refuse(completed.failure());
      } else if (isLeader()) { // otherwise, the leadership was transferred
        narrator.changed(id, raft.configuration());
      }
    }
    effects.readable().forEach(r -> readable.put(r.id(), r.index()));
    effects.unreadable().forEach(r -> respond(Tone.NO, id + " has no leader"));
    while (variables.appliedIndex() < raft.commitIndex()) {
      apply(disk.entry(variables.appliedIndex() + 1));
    }
    if (readable.values().removeIf(index -> index <= variables.appliedIndex())) {
      respondWithState();
    }
    if (save != null) {
      raft.step(new Event.Persisted(save.token()));
    }
    return save != null;
  }

  private void apply(Entry entry) {
    variables.apply(entry);
    narrator.applied(raft, entry);
    if (isLeader() && entry.type() == EntryType.COMMAND && entry.term() == raft.term()) {
      respond(Tone.YES, Variables.textOf(entry) + " ✓");
    }
  }

  private void send(NodeId to, Message message) {
    Label label = MessageLabel.of(message);
    if (isAnsweringHeartbeat && label.tone() == Tone.YES) {
      label = new Label(Tone.QUIET, label.name(), "", label.number());
    }
    world.network().send(id.value(), to.value(), label, message);
  }

  private void replicate(Effects.Replication replication) {
    Message.AppendEntries header = replication.header();
    long first = header.previous().index() + 1;
    send(
        replication.to(),
        first > replication.lastIndex() ? header : header.withEntries(List.of(disk.entry(first))));
  }

  void receive(NodeId from, Object message) {
    if (raft == null) {
      return;
    }
    if (message instanceof Message m) {
      isAnsweringHeartbeat = m instanceof Message.AppendEntries a && a.entries().isEmpty();
      step(new Event.Received(from, m));
      isAnsweringHeartbeat = false;
    } else if (message instanceof SnapshotRequest && disk.snapshot() != null) {
      Label label = new Label(Tone.DATA, "snapshot", disk.snapshot().toString(), raft.term());
      world.network().send(id.value(), from.value(), label, disk.snapshot());
    } else if (message instanceof Snapshot snapshot) {
      received = snapshot;
      step(new Event.SnapshotReceived(snapshot.metadata()));
    }
  }

  /** Executes a request of the client. */
  void receive(Client.Request request) {
    if (raft == null) {
      return;
    }
    switch (request.kind()) {
      case WRITE -> {
        byte[] command = request.command().getBytes(StandardCharsets.UTF_8);
        long before = raft.lastIndex();
        step(new Event.Propose(EntryType.COMMAND, 0, List.of(command)));
        if (raft.lastIndex() == before) {
          refuse(isLeader() ? "leadership is being transferred" : "this node is not the leader");
        }
      }
      case READ -> step(new Event.Read(++lastRequest, false));
      default -> respondWithState();
    }
  }

  private void refuse(String reason) {
    narrator.refused(id, reason);
    respond(Tone.NO, "no result: " + reason);
  }

  private void respondWithState() {
    narrator.respondedWith(id, variables.toString());
    respond(Tone.DATA, variables.toString());
  }

  private void respond(Tone tone, String text) {
    client.respond(id.value(), tone, text, raft.term());
  }

  /** Lets the clock of this node run ahead until its election timer expires. */
  void expireTimer() {
    if (raft != null) {
      shortenTimer(0);
    }
  }

  void shortenTimer(int milliseconds) {
    for (long ticks = raft.ticksToElection(); ticks > milliseconds; ticks--) {
      step(new Event.Tick());
    }
  }

  void takeSnapshot() {
    long index = variables.appliedIndex();
    if (raft == null
        || index == 0
        || (raft.snapshot() != null && index == raft.snapshot().index())) {
      return;
    }
    UUID snapshotId = UUID.fromString("00000000-0000-0000-0000-" + (100_000_000_000L + index));
    SnapshotMetadata metadata = raft.planSnapshot(snapshotId, index);
    disk.write(new Snapshot(metadata, variables.copy()));
    narrator.tookSnapshot(id, index);
    step(new Event.SnapshotTaken(metadata));
  }
}
