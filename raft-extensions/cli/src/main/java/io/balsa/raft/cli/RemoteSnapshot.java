package io.balsa.raft.cli;

import io.balsa.raft.client.RaftAdmin;
import io.balsa.raft.model.SnapshotMetadata;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;

/**
 * Reads the bytes of a snapshot from a node. The stream repeats a failed request, so that a short
 * interruption does not end a long transfer.
 *
 * <p>Several chunks are requested at once, so that a distant node is not idle for a round trip
 * after each one. Their timeouts run while they wait for each other. So the time of the first chunk
 * decides how many the link can carry, and after a failure they travel one by one.
 */
final class RemoteSnapshot extends InputStream {
  private static final int ATTEMPTS = 4;
  private static final long PAUSE = TimeUnit.SECONDS.toNanos(1);

  private static final int MAX_AHEAD = 4;

  /** The time in which all requested chunks should arrive, a third of their timeout. */
  private static final long AHEAD_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final LongFunction<CompletableFuture<byte[]>> chunkAt;
  private final long size;
  private final LongSupplier nanoTime;

  /** The chunks that were requested ahead, by their offsets. */
  private final Map<Long, CompletableFuture<byte[]>> ahead = new HashMap<>();

  private long aheadLimit = MAX_AHEAD;
  private long received;
  private ByteBuffer chunk = ByteBuffer.allocate(0);

  RemoteSnapshot(RaftAdmin node, SnapshotMetadata snapshot) {
    this(offset -> node.readSnapshot(snapshot, offset), snapshot.bytes(), System::nanoTime);
  }

  RemoteSnapshot(
      LongFunction<CompletableFuture<byte[]>> chunkAt, long size, LongSupplier nanoTime) {
    this.chunkAt = chunkAt;
    this.size = size;
    this.nanoTime = nanoTime;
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
    if (!chunk.hasRemaining() && received < size) {
      long begin = nanoTime.getAsLong();
      chunk = ByteBuffer.wrap(request());
      if (received == 0) {
        aheadLimit = Math.min(aheadLimit, AHEAD_NANOS / (nanoTime.getAsLong() - begin + 1));
      }
      received += chunk.remaining();
      requestAhead(chunk.remaining());
    }
    return !chunk.hasRemaining();
  }

  /** All chunks of a node but the last one have the same size. */
  private void requestAhead(int chunkBytes) {
    long end = Math.min(size, received + aheadLimit * chunkBytes);
    for (long offset = received; offset < end; offset += chunkBytes) {
      ahead.computeIfAbsent(offset, chunkAt::apply);
    }
  }

  private byte[] request() {
    for (int attempt = 1; ; attempt++) {
      try {
        CompletableFuture<byte[]> requested = ahead.remove(received);
        return (requested == null ? chunkAt.apply(received) : requested).join();
      } catch (CompletionException e) {
        aheadLimit = 0;
        ahead.clear();
        if (attempt == ATTEMPTS) {
          throw e;
        }
        LockSupport.parkNanos(PAUSE);
      }
    }
  }
}
