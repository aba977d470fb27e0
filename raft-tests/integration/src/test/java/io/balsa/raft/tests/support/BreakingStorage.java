package io.balsa.raft.tests.support;

import io.balsa.raft.Storage;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.store.Identity;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.store.NodeStorage;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/** A storage whose writes and whose close() fail with an error while it is broken. */
public final class BreakingStorage implements NodeStorage {
  private final NodeStorage storage;
  private final AtomicBoolean broken;

  public BreakingStorage(Storage storage, AtomicBoolean broken) {
    this.storage = NodeStorage.of(storage);
    this.broken = broken;
  }

  private static void check(AtomicBoolean broken, String problem) {
    if (broken.get()) {
      throw new IllegalStateException(problem);
    }
  }

  @Override
  public LogStore open(String group, Identity identity, Environment environment)
      throws IOException {
    return new BreakingLog(storage.open(group, identity, environment), broken);
  }

  @Override
  public void close() throws IOException {
    storage.close();
  }

  private static final class BreakingLog extends ForwardingLogStore {
    private final AtomicBoolean broken;

    BreakingLog(LogStore log, AtomicBoolean broken) {
      super(log);
      this.broken = broken;
    }

    @Override
    public void append(List<Entry> entries, long commitIndex) throws IOException {
      check(broken, "can't be written");
      super.append(entries, commitIndex);
    }

    @Override
    public void close() throws IOException {
      check(broken, "can't be closed");
      super.close();
    }
  }
}
