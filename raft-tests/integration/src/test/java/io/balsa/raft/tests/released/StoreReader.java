package io.balsa.raft.tests.released;

import static io.balsa.raft.tests.released.Transcript.show;

import io.balsa.raft.CommandRejectedException;
import io.balsa.raft.RaftException;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.core.log.RecoveredLog;
import io.balsa.raft.internal.apply.ReplicatedStateMachine;
import io.balsa.raft.internal.apply.ReplicatedStates;
import io.balsa.raft.internal.apply.Skip;
import io.balsa.raft.internal.protocol.ClientResponse;
import io.balsa.raft.internal.session.SessionResponse;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.support.LogFormat;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.SnapshotMetadata;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/**
 * Describes each stored value of a group, and the response to each entry after its snapshot. A node
 * would hide the responses to session requests, because no client waits for them.
 */
final class StoreReader {
  private StoreReader() {}

  static void describe(LogStore store, String group, Transcript out) throws IOException {
    RecoveredLog log = store.recovered();
    out.add("node %s %s", store.identity().nodeId().value(), store.identity().incarnation());
    out.add("term %d, vote %s", log.hardState().term(), log.hardState().votedFor());
    out.add("start %s, commit %d, last %d", of(log.start()), log.commitIndex(), log.lastIndex());
    out.add("terms %s", log.termStarts().stream().map(StoreReader::of).toList());
    out.add("configurations %s", log.configurations().stream().map(Entry::index).toList());
    if (store.hasHaltMark()) {
      out.add("halt mark");
    }

    ReplicatedStateMachine state =
        ReplicatedStates.create(SampleGroups.stateMachine(group), SampleGroups.VERSION);
    SnapshotMetadata snapshot = store.snapshots().latest();
    if (snapshot != null) {
      try (InputStream content = store.snapshots().open(snapshot)) {
        ReplicatedStates.restore(state, snapshot, content);
      }
      out.add("%s", of(snapshot));
      out.add("  time %d, %s", state.logTime(), version(state));
    }
    for (long index = log.start().index() + 1; index <= log.lastIndex(); index++) {
      Entry entry = store.read(index, index, Long.MAX_VALUE).get(0);
      if (entry.type() == EntryType.SKIP) {
        ReplicatedStates.announce(state, Skip.of(entry));
      }
    }
    for (long index = log.start().index() + 1; index <= log.lastIndex(); index++) {
      Entry entry = store.read(index, index, Long.MAX_VALUE).get(0);
      out.add("%s %s at %d: %s", of(entry.position()), entry.type(), entry.time(), data(entry));
      if (snapshot == null || index > snapshot.index()) {
        out.add("  -> %s", apply(state, entry));
        if (entry.type() == EntryType.CHECKPOINT && group.equals(SampleGroups.NO_DIGEST)) {
          out.add("  contents %d", state.latestCheckpoint().contents());
        }
      }
    }
  }

  private static String data(Entry entry) {
    return entry.type() == EntryType.CONFIGURATION
        ? of(Configuration.fromBytes(entry.data()))
        : show(entry.data());
  }

  private static String apply(ReplicatedStateMachine state, Entry entry) {
    try {
      byte[] response = state.apply(entry);
      return switch (entry.type()) {
        case SESSION -> of(SessionResponse.decode(entry.index(), response));
        case VERSION -> version(state);
        default -> show(response);
      };
    } catch (RaftException e) {
      String code = e instanceof CommandRejectedException rejection ? rejection.code() : "";
      return e.getClass().getSimpleName()
          + (code.isEmpty() ? "" : " " + code + ": " + e.getMessage());
    }
  }

  private static String version(ReplicatedStateMachine state) {
    String format = state.format() == LogFormat.FIRST ? "" : ", log format " + state.format();
    return "version " + state.version() + (state.isVersionHeld() ? " held" : "") + format;
  }

  private static String of(ClientResponse response) {
    if (response instanceof ClientResponse.Executed executed) {
      return show(executed.response());
    } else if (response instanceof ClientResponse.Opened opened) {
      return "opened " + opened.session();
    } else if (response instanceof ClientResponse.Received received) {
      return "received " + received.bytes();
    }
    return response instanceof ClientResponse.TooEarly ? "too early" : "done";
  }

  static String of(SnapshotMetadata snapshot) {
    return "snapshot %s %s, configuration %s: %s"
        .formatted(
            of(snapshot.last()),
            snapshot.id(),
            snapshot.configurationIndex(),
            of(snapshot.configuration()));
  }

  private static String of(LogPosition position) {
    return position.index() + "@" + position.term();
  }

  private static String of(Configuration c) {
    return "cluster %s voters %s outgoing %s learners %s"
            .formatted(c.clusterId(), of(c, c.voters()), of(c, c.outgoing()), of(c, c.learners()))
        + (c.next() == null ? "" : " next " + of(c.next()));
  }

  private static List<String> of(Configuration c, List<Member> members) {
    return members.stream()
        .map(m ->
            "%s=%s %s %s %s"
                .formatted(
                    m.id().value(),
                    m.address(),
                    m.incarnation(),
                    m.priority(),
                    c.roles().get(m.id())))
        .toList();
  }
}
