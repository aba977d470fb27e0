package io.balsa.raft.tests.released;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.NotExecutedException;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.internal.apply.Halt;
import io.balsa.raft.internal.apply.ReplicatedStateMachine;
import io.balsa.raft.internal.apply.ReplicatedStates;
import io.balsa.raft.internal.apply.Skip;
import io.balsa.raft.internal.protocol.ClientRequest.SessionRequest;
import io.balsa.raft.internal.protocol.Packet.Checkpoint;
import io.balsa.raft.internal.session.SessionEntry;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.store.SnapshotStore;
import io.balsa.raft.internal.support.LogFormat;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.NodeId;
import java.io.IOException;
import java.util.List;
import java.util.UUID;

/**
 * Appends entries to a store, and applies them, so that checkpoints and snapshots have real
 * digests. Unlike a node, it lets the caller choose each entry and its log time.
 */
final class LogBuilder {
  private static final int STEP_MILLIS = 10;
  private static final int LARGE_COMMAND_BYTES = 100;

  /** The entries that stay before a snapshot, and those that are not known to be committed. */
  private static final int LAG = 2;

  private final LogStore store;
  private final ReplicatedStateMachine state;
  private Entry last = Entry.noOp(0, 0);
  private Entry configuration;
  private long term;
  private long time;

  LogBuilder(LogStore store, String group) {
    this.store = store;
    state = ReplicatedStates.create(SampleGroups.stateMachine(group), SampleGroups.VERSION);
  }

  /** Returns the log time of the latest entry that has one. */
  long time() {
    return time;
  }

  void elect(String leader) throws IOException {
    term += 2;
    store.saveHardState(new HardState(term, new NodeId(leader)));
    append(EntryType.NO_OP, 0, new byte[0]);
  }

  /** Takes the members in the text of docs/internals/formats.md, one per line. */
  void configuration(String... members) throws IOException {
    String text = "cluster " + new UUID(3, 4) + "\n" + String.join("\n", members);
    append(EntryType.CONFIGURATION, 0, Configuration.fromBytes(text.getBytes(UTF_8)).toBytes());
    configuration = last;
  }

  /** Returns the index of the entry. */
  long command(byte[] command) throws IOException {
    return append(EntryType.COMMAND, time + STEP_MILLIS, command);
  }

  /** Returns the index of the entry. */
  long session(SessionRequest request) throws IOException {
    return append(
        EntryType.SESSION, time + STEP_MILLIS, SessionEntry.of(request, LARGE_COMMAND_BYTES));
  }

  /**
   * Appends commands and the skip of the first one, as a node leaves them that has halted there.
   * The others are postponed.
   */
  void skipped(SessionRequest inSession, byte[] withoutSession, boolean isSessionFirst)
      throws IOException {
    LogPosition first = new LogPosition(term, last.index() + 1);
    RuntimeException bug = new IllegalStateException("a bug");
    ReplicatedStates.announce(state, new Skip(first.index(), first.index() + 2, bug.toString()));
    if (isSessionFirst) {
      session(inSession);
      command(withoutSession);
    } else {
      command(withoutSession);
      session(inSession);
    }
    store.markHalt(true);
    append(EntryType.SKIP, time, Skip.data(new Halt(first, bug, "")));
  }

  void activateFormat() throws IOException {
    append(EntryType.VERSION, time + STEP_MILLIS, ReplicatedStateMachine.format(LogFormat.LATEST));
  }

  void version(int version, boolean isHeld) throws IOException {
    append(EntryType.VERSION, time + STEP_MILLIS, ReplicatedStateMachine.version(version, isHeld));
  }

  void checkpoint() throws IOException {
    Checkpoint own = state.latestCheckpoint();
    long contents = state.format() == LogFormat.FIRST ? Checkpoint.UNKNOWN : own.contents();
    byte[] data =
        ReplicatedStateMachine.checkpoint(own.index(), own.digest(), own.rejections(), contents);
    append(EntryType.CHECKPOINT, time + STEP_MILLIS, data);
  }

  /** Appends timer entries that show whether an expiry has moved by a millisecond. */
  void timersAround(long logTime) throws IOException {
    for (long at = logTime - 1; at <= logTime + 1; at++) {
      append(EntryType.TIMER, at, new byte[0]);
    }
  }

  /** Writes a snapshot, and compacts the log. */
  void snapshot() throws IOException {
    store.sync();
    Configuration members = Configuration.fromBytes(configuration.data());
    try (SnapshotStore.Writer out =
        store.snapshots().create(new UUID(5, 6), last.position(), configuration.index(), members)) {
      ReplicatedStates.capture(state).writeTo(out);
      out.publish();
    }
    store.compact(last.index() - LAG);
  }

  private long append(EntryType type, long logTime, byte[] data) throws IOException {
    time = Math.max(time, logTime);
    last = new Entry(term, last.index() + 1, type, logTime, data);
    store.append(List.of(last), Math.max(0, last.index() - LAG));
    try {
      state.apply(last);
    } catch (NotExecutedException expected) {
      // A rejected or postponed command counts as applied.
    }
    return last.index();
  }
}
