package io.balsa.raft.tests.stores;

import io.balsa.raft.internal.store.NodeStorage;
import io.balsa.raft.storage.TestStorage;
import java.io.IOException;
import java.nio.file.Path;

class FileStorageContractTest extends LogStoreContract {
  @Override
  protected NodeStorage open(Path directory) throws IOException {
    return TestStorage.open(directory, 1 << 20);
  }
}
