package io.balsa.raft.examples.database;

import io.balsa.raft.RaftNode;
import io.balsa.raft.storage.FileStorage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import org.rocksdb.RocksDBException;

/** A database and its node. */
record Replica(RocksStore store, RaftNode<RocksStore> node) implements AutoCloseable {

  /** Starts a node on the directories "db" and "log". The options add members and transport. */
  static Replica start(
      String id, Path directory, UnaryOperator<RaftNode.Builder<RocksStore>> options)
      throws IOException {
    RocksStore store = new RocksStore(directory.resolve("db"));
    try {
      RaftNode.Builder<RocksStore> builder =
          RaftNode.builder(id, store)
              .storage(FileStorage.open(directory.resolve("log")))
              .snapshotThreshold(64L << 20)
              .retainedLog(4L << 30);
      return new Replica(store, options.apply(builder).start());
    } catch (IOException | RuntimeException e) {
      store.close();
      throw e;
    }
  }

  /** Runs a linearizable query of any duration on the caller's thread. */
  <T> T read(RocksStore.Query<T> query) throws RocksDBException {
    node.readBarrier().join();
    return store.read(query);
  }

  @Override
  public void close() {
    node.close();
    store.close();
  }
}
