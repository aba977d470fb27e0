package io.balsa.raft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.NotExecutedException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RemoteSnapshotTest {
  private static final int CHUNK = 10;

  private final byte[] snapshot = new byte[8 * CHUNK - 3];
  private final List<Integer> requested = new ArrayList<>();
  private final RemoteSnapshot stream = new RemoteSnapshot(this::chunk, snapshot.length, this::now);
  private long nanos;
  private long millisPerChunk;
  private int failingRequest;

  RemoteSnapshotTest() {
    new Random(1).nextBytes(snapshot);
  }

  private long now() {
    return nanos;
  }

  private CompletableFuture<byte[]> chunk(long offset) {
    requested.add((int) offset / CHUNK);
    nanos += TimeUnit.MILLISECONDS.toNanos(millisPerChunk);
    int end = (int) Math.min(snapshot.length, offset + CHUNK);
    return requested.size() == failingRequest
        ? CompletableFuture.failedFuture(new NotExecutedException("no response"))
        : CompletableFuture.completedFuture(Arrays.copyOfRange(snapshot, (int) offset, end));
  }

  private byte[] read(int length) throws IOException {
    byte[] bytes = new byte[length];
    assertThat(stream.readNBytes(bytes, 0, length)).isEqualTo(length);
    return bytes;
  }

  @ParameterizedTest
  @CsvSource({"0, 4", "400, 4", "2000, 2", "10000, 0"})
  void requestsAsManyChunksAheadAsArriveWellWithinTheirTimeout(long millis, int ahead)
      throws IOException {
    millisPerChunk = millis;
    assertThat(read(CHUNK)).isEqualTo(Arrays.copyOf(snapshot, CHUNK));
    assertThat(requested).hasSize(1 + ahead);
    assertThat(stream.readAllBytes())
        .isEqualTo(Arrays.copyOfRange(snapshot, CHUNK, snapshot.length));
    assertThat(requested).containsExactly(0, 1, 2, 3, 4, 5, 6, 7);
  }

  @Test
  void continuesWithOneChunkAtATimeAfterAFailure() throws IOException {
    failingRequest = 2;
    assertThat(read(2 * CHUNK)).isEqualTo(Arrays.copyOf(snapshot, 2 * CHUNK));
    assertThat(requested).containsExactly(0, 1, 2, 3, 4, 1);
    assertThat(stream.readAllBytes())
        .isEqualTo(Arrays.copyOfRange(snapshot, 2 * CHUNK, snapshot.length));
  }
}
