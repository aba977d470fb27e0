package io.balsa.raft.tests.support;

import io.balsa.raft.Storage;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.store.Identity;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.store.NodeStorage;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/** A storage that reads and writes entries only when the test allows it. */
public final class GatedStorage implements NodeStorage {
  private final NodeStorage storage;
  private final CountDownLatch reads = new CountDownLatch(1);
  private final CountDownLatch writes = new CountDownLatch(1);

  public GatedStorage(Storage storage) {
    this.storage = NodeStorage.of(storage);
  }

  public void allowReads() {
    reads.countDown();
  }

  public void allowWrites() {
    writes.countDown();
  }

  private static void await(CountDownLatch gate) throws IOException {
    try {
      gate.await();
    } catch (InterruptedException e) {
      throw new IOException("interrupted", e);
    }
  }

  @Override
  public LogStore open(String group, Identity identity, Environment environment)
      throws IOException {
    return new GatedLog(storage.open(group, identity, environment), reads, writes);
  }

  @Override
  public void close() throws IOException {
    storage.close();
  }

  private static final class GatedLog extends ForwardingLogStore {
    private final CountDownLatch reads;
    private final CountDownLatch writes;

    GatedLog(LogStore log, CountDownLatch reads, CountDownLatch writes) {
      super(log);
      this.reads = reads;
      this.writes = writes;
    }

    @Override
    public void append(List<Entry> entries, long commitIndex) throws IOException {
      await(writes);
      super.append(entries, commitIndex);
    }

    @Override
    public List<Entry> read(long firstIndex, long lastIndex, long maxBytes) throws IOException {
      await(reads);
      return super.read(firstIndex, lastIndex, maxBytes);
    }
  }
}
