package io.balsa.raft.tests.stores;

import io.balsa.raft.internal.store.NodeStorage;
import io.balsa.raft.storage.Journal;
import io.balsa.raft.storage.TestStorage;
import java.io.IOException;
import java.nio.file.Path;

/** The log in a storage of the service. */
class RecordLogContractTest extends LogStoreContract {
  private final Path disk = TestStorage.newDisk();

  @Override
  protected NodeStorage open(Path name) throws IOException {
    return Journal.ofNode(disk.resolve(name.getFileName().toString()));
  }
}
