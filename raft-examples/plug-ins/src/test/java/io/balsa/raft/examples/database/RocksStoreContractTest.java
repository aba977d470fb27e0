package io.balsa.raft.examples.database;

import io.balsa.raft.testkit.StateMachineContract;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

@Tag("slow")
class RocksStoreContractTest extends StateMachineContract<RocksStore> {
  @TempDir Path directory;

  @Override
  protected RocksStore stateMachine() throws IOException {
    return new RocksStore(Files.createTempDirectory(directory, "store"));
  }

  @Override
  protected RocksStore reopen(RocksStore closed) throws IOException {
    return new RocksStore(closed.directory());
  }

  @Override
  protected Object state(RocksStore store) {
    try {
      return store.read(RocksStoreTest::content);
    } catch (RocksDBException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  protected byte[] command(RandomGenerator random) {
    byte[] key = {(byte) random.nextInt(20)};
    byte[] value = new byte[random.nextInt(9)];
    random.nextBytes(value);
    return random.nextInt(4) == 0 ? RocksStore.delete(key) : RocksStore.put(key, value);
  }
}
