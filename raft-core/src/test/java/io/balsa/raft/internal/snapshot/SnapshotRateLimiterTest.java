package io.balsa.raft.internal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.balsa.raft.NotExecutedException;
import io.balsa.raft.internal.event.Mailbox;
import io.balsa.raft.internal.fakes.IdleRunner;
import io.balsa.raft.internal.log.DiskReader;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.model.NodeId;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SnapshotRateLimiterTest {
  private static final int CHUNK = 1 << 20;
  private static final long TICK = 20_000_000;
  private static final NodeId FOLLOWER = new NodeId("n2");

  private final Mailbox<DiskReader.Task> reader = new Mailbox<>(new IdleRunner());
  private long now = Long.MAX_VALUE - TICK; // the clock may overflow
  private final SnapshotRateLimiter limiter = new SnapshotRateLimiter(reader, CHUNK, () -> now);

  private static DiskReader.Chunk chunk(Object to, long offset) {
    return new DiskReader.Chunk(
        null, to, new Packet.SnapshotRequest(new UUID(1, 1), offset), new CompletableFuture<>());
  }

  /** Returns the number of chunks in ten seconds, if two followers always request the next one. */
  private int read() {
    int count = 0;
    for (int tick = 0; tick < 500; tick++) {
      now += TICK;
      limiter.tick();
      for (int i = 0; i < 10; i++) {
        limiter.readLatest(chunk(new NodeId("n" + i % 2), i));
      }
      count += reader.take().size();
    }
    return count;
  }

  @Test
  void limitsTheSumOfAllReceivers() {
    assertThat(read()).isBetween(630, 650);
    limiter.limit(10 * CHUNK);
    assertThat(read()).isBetween(95, 105);
  }

  @Test
  void readsOnlyTheLatestRequestOfAReceiver() {
    limiter.limit(CHUNK);
    limiter.readLatest(chunk(FOLLOWER, 0));
    assertThat(reader.take()).hasSize(1);
    limiter.readLatest(chunk(FOLLOWER, 1));
    DiskReader.Chunk repeated = chunk(FOLLOWER, 1);
    limiter.readLatest(repeated);
    assertThat(reader.take()).isEmpty();
    now += 1_000_000_000;
    limiter.tick();
    assertThat(reader.take()).isEqualTo(List.of(repeated));
  }

  /** Otherwise, a client with many requests would stop backups, and followers without a log. */
  @Test
  void receiversTakeTurns() {
    limiter.limit(CHUNK);
    for (int i = 0; i < 100; i++) {
      limiter.read(chunk("careless", 0));
    }
    DiskReader.Chunk ofFollower = chunk(FOLLOWER, 1);
    limiter.readLatest(ofFollower);
    DiskReader.Chunk ofBackup = chunk("backup", 2);
    limiter.read(ofBackup);
    reader.take();
    for (int i = 0; i < 3; i++) {
      now += 1_000_000_000;
      limiter.tick();
    }
    assertThat(reader.take()).contains(ofFollower, ofBackup).hasSize(3);
  }

  /** Otherwise, the client would wait until the storage works again. */
  @Test
  void failsWaitingRequestsWhenTheLogIsClosed() {
    limiter.limit(CHUNK);
    limiter.read(chunk("backup", 0));
    DiskReader.Chunk waiting = chunk("backup", 1);
    limiter.read(waiting);
    limiter.clear(new NotExecutedException("closed"));
    assertThat(waiting.result()).isCompletedExceptionally();
  }

  @Test
  void refusesRateThatIsTooLow() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> limiter.limit(20))
        .withMessage("the rate for snapshots must be at least 1048576 bytes per second: 20");
  }
}
