package io.balsa.raft.storage.snapshot;

import io.balsa.raft.CorruptDataException;
import io.balsa.raft.StorageException;
import io.balsa.raft.internal.store.SnapshotStore;
import io.balsa.raft.model.SnapshotMetadata;
import io.balsa.raft.storage.file.FileIo;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/**
 * Receives a snapshot file of another node, chunk by chunk.
 *
 * <ul>
 *   <li>The file is durable only when it is complete and verified. A crash may leave any content;
 *       it is verified with the rest.
 *   <li>A file that an earlier receiver has begun is copied before it is used: a write or fsync of
 *       it may have failed.
 *   <li>A corrupt file, or one whose last fsync fails, is discarded as a whole.
 * </ul>
 */
final class SnapshotFileReceiver implements SnapshotStore.Receiver {
  private final FileSnapshots store;
  private final Path file;
  private final SnapshotMetadata snapshot;
  private FileChannel channel;
  private long received;
  private boolean needsCopy;

  SnapshotFileReceiver(FileSnapshots store, Path file, SnapshotMetadata snapshot)
      throws IOException {
    this.store = store;
    this.file = file;
    this.snapshot = snapshot;
    if (Files.exists(file) && Files.size(file) <= snapshot.bytes()) {
      channel = FileIo.openForWriting(file);
      received = channel.size();
      needsCopy = true;
    } else {
      channel = FileIo.create(file);
    }
  }

  @Override
  public long received() {
    return received;
  }

  @Override
  public void write(byte[] bytes) throws IOException {
    store.checkOpen();
    if (bytes.length > snapshot.bytes() - received) {
      throw new StorageException(
          "%s: received %s bytes at offset %s, beyond the announced size of %s bytes"
              .formatted(file, bytes.length, received, snapshot.bytes()));
    }
    store.space.checkRoomBesideLog(received, bytes.length);
    try {
      FileIo.writeInSteps(channel, ByteBuffer.wrap(bytes), received);
    } catch (IOException e) {
      needsCopy = true; // a later fsync would not report the failure again
      throw e;
    }
    received += bytes.length;
  }

  @Override
  public void verify() throws IOException {
    store.checkOpen();
    try {
      if (needsCopy) {
        copy();
      }
      check();
      if (!needsCopy) {
        channel.force(true);
      }
      store.accept(snapshot);
    } catch (Throwable e) {
      if (store.isOpen()) {
        discardAll();
      }
      throw e;
    }
  }

  private void copy() throws IOException {
    Path copy = file.resolveSibling(SnapshotFormat.COPY);
    store.space.checkRoomBesideLog(0, received);
    FileIo.copy(file, copy, received, ByteBuffer.allocate(0), received);
    channel.close();
    Files.move(copy, file, StandardCopyOption.ATOMIC_MOVE);
  }

  private void check() throws IOException {
    if (received < snapshot.bytes()) {
      throw new CorruptDataException(
          file.toString(),
          received,
          1,
          "received only " + received + " of " + snapshot.bytes() + " bytes");
    }
    try (SnapshotReader reader = new SnapshotReader(file)) {
      store.checkOwner(file, reader.header());
      if (!reader.header().snapshot().equals(snapshot)) {
        throw new CorruptDataException(
            file.toString(), 0, 1, "the file is not the announced snapshot");
      }
      reader.verify();
    }
  }

  private void discardAll() throws IOException {
    received = 0;
    needsCopy = false;
    channel.close();
    channel = FileIo.create(file);
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
