package io.balsa.raft.internal.fakes;

import io.balsa.raft.internal.store.SnapshotStore;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.SnapshotMetadata;
import java.io.IOException;
import java.io.InputStream;
import java.util.Set;
import java.util.UUID;

/** A snapshot store whose methods fail; tests override some of them. */
public class NoSnapshots implements SnapshotStore {
  @Override
  public SnapshotMetadata latest() {
    throw new AssertionError();
  }

  @Override
  public Writer create(
      UUID id, LogPosition last, long configurationIndex, Configuration configuration) {
    throw new AssertionError();
  }

  @Override
  public Receiver receive(SnapshotMetadata snapshot) {
    throw new AssertionError();
  }

  @Override
  public void activate(SnapshotMetadata snapshot) {
    throw new AssertionError();
  }

  @Override
  public InputStream open(SnapshotMetadata snapshot) throws IOException {
    throw new AssertionError();
  }

  @Override
  public byte[] read(UUID id, long offset, int maxBytes) throws IOException {
    throw new AssertionError();
  }

  @Override
  public void keep(Set<UUID> ids) {
    throw new AssertionError();
  }
}
