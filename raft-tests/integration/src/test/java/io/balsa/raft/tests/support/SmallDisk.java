package io.balsa.raft.tests.support;

import io.balsa.raft.Storage;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.store.Identity;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.store.NodeStorage;
import io.balsa.raft.internal.store.SnapshotStore;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;

/** A storage with room for the log, but not for the snapshot of another node. */
public final class SmallDisk implements NodeStorage {
  private final NodeStorage storage;
  public boolean isFull = true;

  public SmallDisk(Storage storage) {
    this.storage = NodeStorage.of(storage);
  }

  @Override
  public LogStore open(String group, Identity identity, Environment environment)
      throws IOException {
    return new ForwardingLogStore(storage.open(group, identity, environment)) {
      @Override
      public SnapshotStore snapshots() {
        InvocationHandler handler =
            (proxy, method, arguments) -> {
              if (isFull && method.getName().equals("receive")) {
                throw new IOException("No space left on device");
              }
              return method.invoke(super.snapshots(), arguments);
            };
        Class<?>[] types = {SnapshotStore.class};
        return (SnapshotStore) Proxy.newProxyInstance(getClass().getClassLoader(), types, handler);
      }
    };
  }

  @Override
  public void close() throws IOException {
    storage.close();
  }
}
