package io.balsa.raft.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.store.Identity;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.store.NodeStorage;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.storage.FileStorage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** Writes the data directory of node n1 of a cluster with a joint configuration. */
public final class StoppedNode {
  public static final UUID CLUSTER = new UUID(3, 4);
  public static final UUID INCARNATION = new UUID(1, 2);
  public static final String MEMBERS =
      """
      cluster %s
      voter n1=host1:1 %s
      voter n4=host4:4 %s
      outgoing n1=host1:1 %s
      outgoing n2=host2:2 %s
      outgoing n3=host3:3 %s
      """
          .formatted(
              CLUSTER, INCARNATION, new UUID(0, 4), INCARNATION, new UUID(0, 2), new UUID(0, 3));

  private StoppedNode() {}

  /** Writes entries up to an index. The last one has a term of its own. */
  public static Path write(Path directory, long lastIndex, long lastTerm) throws IOException {
    return write(directory, lastIndex, lastTerm, MEMBERS);
  }

  public static Path write(Path directory, long lastIndex, long lastTerm, String members)
      throws IOException {
    try (NodeStorage storage = NodeStorage.of(FileStorage.open(directory))) {
      Identity identity = new Identity(CLUSTER, new NodeId("n1"), INCARNATION);
      LogStore log = storage.open("orders", identity, Environment.system());
      List<Entry> entries = new ArrayList<>();
      entries.add(new Entry(1, 1, EntryType.CONFIGURATION, members.getBytes(UTF_8)));
      for (long index = 2; index <= lastIndex; index++) {
        long term = index == lastIndex ? lastTerm : 1;
        entries.add(new Entry(term, index, EntryType.COMMAND, new byte[] {(byte) index}));
      }
      log.saveHardState(new HardState(7, new NodeId("n2")));
      log.append(entries, 2);
      log.sync();
    }
    return directory;
  }
}
