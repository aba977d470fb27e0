package io.balsa.raft.internal.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CorruptDataException;
import io.balsa.raft.core.Effects;
import io.balsa.raft.core.Message;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.internal.environment.Limits;
import io.balsa.raft.internal.event.LoopEvent;
import io.balsa.raft.internal.event.Mailbox;
import io.balsa.raft.internal.fakes.IdleRunner;
import io.balsa.raft.internal.fakes.NoSnapshots;
import io.balsa.raft.internal.fakes.NoStore;
import io.balsa.raft.internal.monitor.DiskMonitor;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.internal.settings.TestSettings;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.SnapshotMetadata;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class DiskReaderTest {
  /** A log whose reads fail. */
  private static final class Unreadable extends NoStore {
    private final Throwable why;

    Unreadable(Throwable why) {
      this.why = why;
    }

    @Override
    public List<Entry> read(long firstIndex, long lastIndex, long maxBytes) {
      if (why instanceof Error e) {
        throw e;
      }
      throw (RuntimeException) why;
    }
  }

  private static final Unreadable SHORTER =
      new Unreadable(new IndexOutOfBoundsException("truncated"));

  private final Mailbox<DiskReader.Task> tasks = new Mailbox<>(new IdleRunner());
  private final Mailbox<LoopEvent> loop = new Mailbox<>(new IdleRunner());
  private final List<String> served = new ArrayList<>();
  private long nanos = -5;
  private final DiskMonitor disk =
      new DiskMonitor(TestSettings.events(), Duration.ofNanos(100), 10, () -> nanos, () -> {});
  private final DiskReader reader =
      new DiskReader(TestSettings.events(), disk, tasks, loop, Limits.forHeap(6_400), () -> nanos);

  private LoopEvent read(LogStore log, Effects.Replication replication) {
    tasks.put(new DiskReader.Read(log, 20, 21, replication));
    reader.poll();
    return loop.take().get(0);
  }

  @Test
  void rp19_truncatedLogIsNoStorageFailure() {
    Effects.Replication replication =
        new Effects.Replication(
            new NodeId("n2"),
            new Message.AppendEntries(3, 1, new LogPosition(2, 19), 19, List.of(), false),
            21);
    assertThat(read(SHORTER, replication))
        .isEqualTo(new LoopEvent.ReadForPeer(SHORTER, replication, List.of()));
  }

  @Test
  void reportsMissingEntriesOfStateMachine() {
    assertThat(read(SHORTER, null)).isInstanceOf(LoopEvent.NotInLog.class);
  }

  @Test
  void rt01_errorOfReadFailsTheNode() {
    Error error = new OutOfMemoryError("test");
    assertThatThrownBy(() -> read(new Unreadable(error), null)).isSameAs(error);
  }

  @Test
  void failedReadForABackupIsAProblem() {
    Corrupt store =
        new Corrupt() {
          @Override
          public byte[] read(UUID id, long offset, int maxBytes) {
            throw new IllegalStateException("on purpose");
          }
        };
    Packet.SnapshotRequest first = new Packet.SnapshotRequest(store.latest().id(), 0);
    tasks.put(
        new DiskReader.Chunk(NoStore.with(store), "client", first, new CompletableFuture<>()));
    reader.poll();
    assertThat(problemAfter(1)).contains("backups cannot load the snapshot");
  }

  @Test
  void rt01_survivesFailureOfSnapshotRead() {
    request(
        new Corrupt() {
          @Override
          public byte[] read(UUID id, long offset, int maxBytes) {
            throw new IllegalStateException("on purpose");
          }
        },
        "n2",
        0);
    reader.poll();
    assertThat(loop.take()).isEmpty(); // the follower repeats its request
    assertThat(served).isEmpty();
    assertThat(problemAfter(1)).contains("cannot load the snapshot", "on purpose");
    request(new Corrupt(), "n2", 1);
    reader.poll();
    assertThat(problemAfter(1)).isEmpty();
  }

  private String problemAfter(int ticks) {
    for (int i = 0; i < ticks; i++) {
      disk.endWrite(); // the inspection
      disk.tick(1, false);
    }
    return disk.problem();
  }

  @Test
  void readThatHangsIsAProblemOfTheDisk() {
    List<String> problems = new ArrayList<>();
    read(
        new NoStore() {
          @Override
          public List<Entry> read(long firstIndex, long lastIndex, long maxBytes) {
            problems.add(problemAfter(15));
            problems.add(problemAfter(15));
            return List.of();
          }
        },
        null);
    assertThat(problems.get(0)).isEmpty();
    assertThat(problems.get(1)).contains("has not responded to a read");
    assertThat(problemAfter(1)).isEmpty();
  }

  @Test
  void verificationIsAProblemOnlyIfOneOfItsReadsHangs() {
    List<String> problems = new ArrayList<>();
    Corrupt slow =
        new Corrupt() {
          @Override
          public InputStream open(SnapshotMetadata which) {
            return new ByteArrayInputStream(new byte[0]) {
              @Override
              public int read(byte[] bytes, int offset, int length) {
                problems.add(problemAfter(problems.size() < 2 ? 15 : 30));
                return problems.size() < 3 ? 1 : -1;
              }
            };
          }
        };
    for (int i = 0; i < 2; i++) {
      request(slow, "n2", 0);
      reader.poll();
    }
    assertThat(problems).hasSize(3).startsWith("", "");
    assertThat(problems.get(2)).contains("has not responded to a read");
  }

  /** A snapshot whose chunks are readable, but whose checksum is wrong. */
  private static class Corrupt extends NoSnapshots {
    private final SnapshotMetadata snapshot =
        new SnapshotMetadata(new UUID(1, 1), new LogPosition(1, 9), 0, Configuration.NONE, 10);

    @Override
    public SnapshotMetadata latest() {
      return snapshot;
    }

    @Override
    public byte[] read(UUID id, long offset, int maxBytes) throws IOException {
      return new byte[10];
    }

    @Override
    public InputStream open(SnapshotMetadata which) {
      return new InputStream() {
        @Override
        public int read() throws IOException {
          throw new CorruptDataException("a snapshot", 0, 9, "wrong checksum");
        }
      };
    }
  }

  @Test
  void sn10_detectsCorruptSnapshotWithSeveralPeers() {
    Corrupt corrupt = new Corrupt();
    request(corrupt, "n2", 0);
    request(corrupt, "n3", 0);
    reader.poll();
    assertThat(served).containsExactly("n2 from 0", "n3 from 0");
    request(corrupt, "n2", 0);
    request(corrupt, "n3", 0);
    reader.poll();
    assertThat(served).hasSize(2);
    assertThat(loop.take()).hasOnlyElementsOfType(LoopEvent.SnapshotCorrupt.class).hasSize(2);
  }

  /** The peer resumes at a later offset, so it never verifies the snapshot itself. */
  @Test
  void sn10_detectsTruncatedSnapshotAtLaterOffset() {
    Corrupt shorter =
        new Corrupt() {
          @Override
          public byte[] read(UUID id, long offset, int maxBytes) throws IOException {
            throw new CorruptDataException("a snapshot", offset, 1, "truncated");
          }
        };
    request(shorter, "n2", 6);
    reader.poll();
    assertThat(loop.take())
        .singleElement()
        .isInstanceOfSatisfying(
            LoopEvent.SnapshotCorrupt.class,
            corrupt -> assertThat(corrupt.snapshot()).isEqualTo(shorter.snapshot));
  }

  /** A valid snapshot, whose verification takes some time. */
  private class Valid extends Corrupt {
    private int verified;

    @Override
    public InputStream open(SnapshotMetadata which) {
      verified++;
      nanos += 1000;
      return InputStream.nullInputStream();
    }
  }

  private void request(Corrupt store, String peer, long offset) {
    CompletableFuture<Packet.SnapshotChunk> result = new CompletableFuture<>();
    result.thenAccept(chunk -> served.add(peer + " from " + chunk.offset()));
    tasks.put(
        new DiskReader.Chunk(
            NoStore.with(store),
            new NodeId(peer),
            new Packet.SnapshotRequest(store.latest().id(), offset),
            result));
  }

  @Test
  void sn10_repeatedRequestsInOnePollCauseNoVerification() {
    Valid valid = new Valid();
    request(valid, "n2", 0);
    request(valid, "n3", 0);
    request(valid, "n2", 0);
    request(valid, "n2", 0);
    reader.poll();
    assertThat(served).containsExactly("n3 from 0", "n2 from 0");
    assertThat(valid.verified).isZero();
  }

  @Test
  void sn10_servesLastRequestOfPeer() {
    Valid valid = new Valid();
    request(valid, "n2", 0);
    request(valid, "n2", 5);
    reader.poll();
    assertThat(served).containsExactly("n2 from 5");
  }

  /** Otherwise, requests that arrive during a verification would cause the next one. */
  @Test
  void sn10_reusesRecentVerification() {
    Valid valid = new Valid();
    for (int i = 0; i < 10; i++) {
      for (String peer : List.of("n2", "n3")) {
        request(valid, peer, 0);
      }
      reader.poll();
    }
    assertThat(valid.verified).isOne();
    assertThat(served).hasSize(20);
  }

  /** A snapshot may become corrupt after a verification, even if it fits into one chunk. */
  @Test
  void sn10_repeatsOldVerification() {
    Valid valid = new Valid();
    for (int i = 0; i < 10; i++) {
      request(valid, "n2", 0);
      reader.poll();
      nanos += 10_000;
    }
    assertThat(valid.verified).isEqualTo(9);
    Corrupt later = new Corrupt();
    request(later, "n2", 0);
    reader.poll();
    assertThat(loop.take()).last().isInstanceOf(LoopEvent.SnapshotCorrupt.class);
  }

  @Test
  void sn10_verifiesEachSnapshot() {
    Valid valid = new Valid();
    request(valid, "n2", 0);
    reader.poll();
    request(valid, "n2", 0);
    reader.poll();
    Valid other =
        new Valid() {
          private final SnapshotMetadata next =
              new SnapshotMetadata(
                  new UUID(1, 2), new LogPosition(1, 10), 0, Configuration.NONE, 10);

          @Override
          public SnapshotMetadata latest() {
            return next;
          }
        };
    for (int i = 0; i < 2; i++) {
      request(other, "n2", 0);
      reader.poll();
    }
    assertThat(other.verified).isOne();
  }

  /** An idle node takes no other snapshot, so each backup would fail. */
  @Test
  void repeatedBackupFindsACorruptSnapshot() {
    Corrupt store = new Corrupt();
    Packet.SnapshotRequest whole = new Packet.SnapshotRequest(store.latest().id(), 0);
    for (String client : List.of("first", "second")) {
      assertThat(loop.take()).isEmpty();
      CompletableFuture<Packet.SnapshotChunk> chunk = new CompletableFuture<>();
      CompletableFuture<Boolean> isFirst = chunk.thenApply(read -> loop.isEmpty());
      tasks.put(new DiskReader.Chunk(NoStore.with(store), client, whole, chunk));
      reader.poll();
      assertThat(isFirst).as("waits for no verification").isCompletedWithValue(true);
    }
    assertThat(loop.take()).singleElement().isInstanceOf(LoopEvent.SnapshotCorrupt.class);
  }

  @Test
  void repeatedBackupsShareAVerification() {
    Valid store = new Valid();
    Packet.SnapshotRequest whole = new Packet.SnapshotRequest(store.latest().id(), 0);
    for (int i = 0; i < 5; i++) {
      tasks.put(
          new DiskReader.Chunk(NoStore.with(store), "client", whole, new CompletableFuture<>()));
    }
    reader.poll();
    assertThat(store.verified).isEqualTo(1);
  }
}
