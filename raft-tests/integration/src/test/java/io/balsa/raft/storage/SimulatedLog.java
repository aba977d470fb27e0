package io.balsa.raft.storage;

import io.balsa.raft.Storage;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.store.Identity;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.store.NodeStorage;
import io.balsa.raft.internal.store.SnapshotStore;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.SnapshotMetadata;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** Operations of tests on a log with small segments. */
public final class SimulatedLog {
  public static final Identity NODE =
      new Identity(new UUID(0, 1), new NodeId("n1"), new UUID(1, 1));
  public static final long SEGMENT_BYTES = 2_000;

  /** The data of an entry. A segment has room for 13 entries. */
  private static final int DATA_BYTES = 100;

  public static final Configuration MEMBERS = Configuration.of(List.of(Member.parse("n1=host:1")));

  private SimulatedLog() {}

  public static LogStore open(Storage storage) throws IOException {
    return NodeStorage.of(storage)
        .open("group", NODE, TestStorage.quiet(Environment.system(), SEGMENT_BYTES));
  }

  public static List<Entry> entries(long first, long last) {
    List<Entry> entries = new ArrayList<>();
    for (long index = first; index <= last; index++) {
      byte[] data = new byte[DATA_BYTES];
      data[0] = (byte) index;
      entries.add(new Entry(1, index, EntryType.COMMAND, data));
    }
    return entries;
  }

  public static void append(LogStore log, long first, long last) throws IOException {
    log.append(entries(first, last), first - 1);
    log.sync();
  }

  public static SnapshotMetadata publish(LogStore log, long index) throws IOException {
    LogPosition last = new LogPosition(1, index);
    UUID id = new UUID(2, index);
    try (SnapshotStore.Writer writer = log.snapshots().create(id, last, 0, MEMBERS)) {
      writer.write(new byte[150_000]);
      return writer.publish();
    }
  }
}
