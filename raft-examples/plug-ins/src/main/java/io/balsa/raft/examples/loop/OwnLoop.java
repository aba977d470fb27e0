package io.balsa.raft.examples.loop;

import io.balsa.raft.core.Effects;
import io.balsa.raft.core.Event;
import io.balsa.raft.core.Message;
import io.balsa.raft.core.Raft;
import io.balsa.raft.core.RaftOptions;
import io.balsa.raft.core.RandomSource;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.Role;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * One node of a cluster with fixed members and without snapshots. It has no thread and no clock.
 *
 * <p>One thread passes in ticks, messages and requests, and then calls {@link #flush}. All inputs
 * between two calls share one write to the disk.
 */
final class OwnLoop {
  /** An action that waits until the state machine has applied an index. */
  private record Waiter(long index, Runnable action) {}

  private final Raft raft;
  private final MemoryLog log;
  private final BiConsumer<NodeId, Message> network;
  private final Consumer<byte[]> stateMachine;
  private final Queue<Waiter> waiters = new PriorityQueue<>(Comparator.comparing(Waiter::index));
  private final Map<Long, CompletableFuture<Boolean>> reads = new HashMap<>();
  private long lastReadId;
  private long lastApplied;

  /**
   * Starts a node, or restarts it from its log.
   *
   * @param network sends a message later; may lose, repeat and reorder messages
   * @param stateMachine starts empty, and gets all committed commands in order
   * @param random must return other numbers at each start
   */
  OwnLoop(
      NodeId self,
      Configuration members,
      MemoryLog log,
      BiConsumer<NodeId, Message> network,
      Consumer<byte[]> stateMachine,
      RandomSource random) {
    this.log = log;
    this.network = network;
    this.stateMachine = stateMachine;
    raft = new Raft(self, null, RaftOptions.defaults(), members, null, log.recover(), random, null);
  }

  boolean isLeader() {
    return raft.role() == Role.LEADER;
  }

  /** Advances the time. With a tick every 20 ms, the election timeout is 1 s. */
  void tick() {
    raft.step(new Event.Tick());
  }

  void receive(NodeId from, Message message) {
    raft.step(new Event.Received(from, message));
  }

  /** Completes with true once the command is applied, or with false if it never will be. */
  CompletableFuture<Boolean> propose(byte[] command) {
    long before = raft.lastIndex();
    raft.step(new Event.Propose(EntryType.COMMAND, 0, List.of(command)));
    if (raft.lastIndex() == before) {
      return CompletableFuture.completedFuture(false); // only a leader accepts commands
    }
    // A later leader may put another entry at this index. Only the term shows the difference.
    LogPosition own = raft.last();
    CompletableFuture<Boolean> applied = new CompletableFuture<>();
    whenApplied(own.index(), () -> applied.complete(log.get(own.index()).term() == own.term()));
    return applied;
  }

  /**
   * Completes with true once a read of the state machine is linearizable, or with false if no
   * leader confirms the read. Also works on a follower.
   */
  CompletableFuture<Boolean> readBarrier() {
    CompletableFuture<Boolean> readable = new CompletableFuture<>();
    reads.put(++lastReadId, readable);
    raft.step(new Event.Read(lastReadId, false));
    return readable;
  }

  /** Performs the effects of all inputs. After an exception, discard this node and restart it. */
  void flush() {
    Effects effects;
    do {
      effects = raft.takeEffects();
      if (effects.failure() != null) {
        throw new IllegalStateException(effects.failure());
      }
      persist(effects.save()); // first, because the replications read their entries from the log
      send(effects);
      effects.readable().forEach(read -> whenApplied(read.index(), () -> endRead(read.id(), true)));
      effects.unreadable().forEach(id -> whenApplied(0, () -> endRead(id, false)));
    } while (effects.save() != null); // a durable save releases the messages that waited for it
    apply();
  }

  /** The algorithm holds back each vote and acknowledgement until it gets {@code Persisted}. */
  private void persist(Effects.Save save) {
    if (save != null) {
      log.write(save);
      raft.step(new Event.Persisted(save.token()));
    }
  }

  private void send(Effects effects) {
    effects.messages().forEach(envelope -> network.accept(envelope.to(), envelope.message()));
    for (Effects.Replication replication : effects.replications()) {
      Message.AppendEntries header = replication.header();
      List<Entry> entries = log.range(header.previous().index() + 1, replication.lastIndex());
      network.accept(replication.to(), header.withEntries(entries));
    }
  }

  private void apply() {
    while (lastApplied < raft.commitIndex()) {
      Entry entry = log.get(++lastApplied);
      if (entry.type() == EntryType.COMMAND) {
        stateMachine.accept(entry.data());
      }
    }
    while (!waiters.isEmpty() && waiters.peek().index() <= lastApplied) {
      waiters.remove().action().run();
    }
  }

  private void whenApplied(long index, Runnable action) {
    waiters.add(new Waiter(index, action));
  }

  private void endRead(long id, boolean isReadable) {
    reads.remove(id).complete(isReadable);
  }
}
