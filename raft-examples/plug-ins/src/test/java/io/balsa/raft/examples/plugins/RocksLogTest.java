package io.balsa.raft.examples.plugins;

import io.balsa.raft.spi.LogStorage;
import io.balsa.raft.testkit.LogStorageContract;
import java.nio.file.Path;

class RocksLogTest extends LogStorageContract {
  @Override
  protected LogStorage create(Path directory) {
    return new RocksLog(directory);
  }
}
