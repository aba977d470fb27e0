package io.balsa.raft.tests.stores;

import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.core.log.RecoveredLog;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.store.Identity;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.store.NodeStorage;
import io.balsa.raft.model.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Opens a storage for each test, and again when the test asks for it. */
abstract class StoragePlace {
  static final String GROUP = "group";
  static final Identity IDENTITY = new Identity(new UUID(1, 1), new NodeId("n1"), new UUID(2, 2));
  static final Environment ENVIRONMENT = Environment.system();
  static final long ALL = Long.MAX_VALUE;

  @TempDir Path parent;
  NodeStorage storage;
  LogStore log;

  /**
   * Opens the storage under test. In the first call of a test, the storage must be empty. Later
   * calls must find the contents that the earlier storage had when the test closed it.
   *
   * @param directory a directory for the storage; equal paths mean the same storage within one
   *     test. It need not exist
   * @return the storage
   * @throws IOException if the storage cannot be opened
   */
  protected abstract NodeStorage open(Path directory) throws IOException;

  @BeforeEach
  void openEmpty() throws IOException {
    reopen();
    log.saveHardState(new HardState(9, null));
    log.sync();
  }

  @AfterEach
  void close() throws IOException {
    storage.close();
  }

  RecoveredLog reopen() throws IOException {
    if (storage != null) {
      storage.close();
    }
    storage = open(parent.resolve("storage"));
    log = storage.open(GROUP, IDENTITY, ENVIRONMENT);
    return log.recovered();
  }

  static Entry entry(long index, long term) {
    return new Entry(term, index, EntryType.COMMAND, new byte[] {(byte) index, (byte) term, 3, 4});
  }

  static List<Entry> entries(long first, long last, long term) {
    List<Entry> entries = new ArrayList<>();
    for (long index = first; index <= last; index++) {
      entries.add(entry(index, term));
    }
    return entries;
  }

  @SafeVarargs
  static List<Entry> concat(List<Entry>... parts) {
    List<Entry> all = new ArrayList<>();
    for (List<Entry> part : parts) {
      all.addAll(part);
    }
    return all;
  }
}
