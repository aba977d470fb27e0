package io.balsa.raft.examples.database;

import io.balsa.raft.testkit.StateMachineContract;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class RocksStoreContractTest extends StateMachineContract<RocksStore> {
  /** The contract creates hundreds of stores, but uses only the latest ones. */
  private static final int MAX_OPEN = 30;

  private final List<RocksStore> stores = new ArrayList<>();
  @TempDir Path directory;

  @AfterEach
  void closeStores() {
    stores.forEach(RocksStore::close);
  }

  @Override
  protected RocksStore stateMachine() {
    if (stores.size() >= MAX_OPEN) {
      stores.get(stores.size() - MAX_OPEN).close();
    }
    try {
      RocksStore store = new RocksStore(directory.resolve("store" + stores.size()));
      stores.add(store);
      return store;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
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
