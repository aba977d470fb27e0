package io.balsa.raft.cli;

import io.balsa.raft.client.RaftAdmin;
import io.balsa.raft.model.SnapshotMetadata;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Reads the bytes of a snapshot from a node. The stream repeats a failed request, so that a short
 * interruption does not end a long transfer.
 */
final class RemoteSnapshot extends InputStream {
  private static final int ATTEMPTS = 4;
  private static final long PAUSE = TimeUnit.SECONDS.toNanos(1);

  private final RaftAdmin node;
  private final SnapshotMetadata snapshot;
  private long received;
  private ByteBuffer chunk = ByteBuffer.allocate(0);

  RemoteSnapshot(RaftAdmin node, SnapshotMetadata snapshot) {
    this.node = node;
    this.snapshot = snapshot;
  }

  @Override
  public int read() {
    return isAtEnd() ? -1 : chunk.get() & 0xff;
  }

  @Override
  public int read(byte[] bytes, int offset, int length) {
    if (isAtEnd()) {
      return -1;
    }
    int n = Math.min(length, chunk.remaining());
    chunk.get(bytes, offset, n);
    return n;
  }

  private boolean isAtEnd() {
    if (!chunk.hasRemaining() && received < snapshot.bytes()) {
      chunk = ByteBuffer.wrap(request());
      received += chunk.remaining();
    }
    return !chunk.hasRemaining();
  }

  private byte[] request() {
    for (int attempt = 1; ; attempt++) {
      try {
        return node.readSnapshot(snapshot, received).join();
      } catch (CompletionException e) {
        if (attempt == ATTEMPTS) {
          throw e;
        }
        LockSupport.parkNanos(PAUSE);
      }
    }
  }
}
