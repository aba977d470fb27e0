package io.balsa.raft.tests.stores;

import io.balsa.raft.internal.store.NodeStorage;
import io.balsa.raft.storage.TestStorage;
import java.io.IOException;
import java.nio.file.Path;

/** One group of a host. Small segments are removed often, so entries are copied. */
class HostStorageContractTest extends LogStoreContract {
  @Override
  protected NodeStorage open(Path directory) throws IOException {
    return TestStorage.openGroup(directory, 1000, GROUP);
  }
}
