package io.balsa.raft.storage.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.store.NodeStorage;
import io.balsa.raft.internal.store.SharedStorage;
import io.balsa.raft.internal.store.SnapshotStore;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.Member;
import io.balsa.raft.storage.FastTempDir;
import io.balsa.raft.storage.QuietEnvironment;
import io.balsa.raft.storage.internal.SharedDirectoryStorage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The size of a log in which a quiet group takes no snapshot, and a busy group takes many. */
class SegmentCleanerTest {
  private static final int SEGMENT = 16 << 10;
  private static final QuietEnvironment QUIET = new QuietEnvironment(SEGMENT);
  private static final Configuration MEMBERS = Configuration.of(List.of(Member.parse("n1=n1:1")));

  /** In each round, the busy group writes about one segment. */
  private static final int ROUNDS = 200;

  @TempDir(factory = FastTempDir.class)
  Path directory;

  private final List<Entry> quietEntries = new ArrayList<>();
  private int mostSegments;

  @ParameterizedTest
  @CsvSource({"1, 20", "10, 20", "1, 1500"})
  void logStaysAboutTwiceAsLargeAsItsNeededEntries(int period, int bytes) throws IOException {
    write(period, bytes);

    long needed = 1 + Entry.size(quietEntries) / SEGMENT;
    assertThat(mostSegments).isLessThan(SegmentCleaner.SLACK + 3 * (int) needed + 3);
    assertThat(lastSegment()).as("with the copies").isLessThan(3 * ROUNDS);
  }

  @Test
  void deletionOfALargeGroupShrinksTheLog() throws IOException {
    try (SharedStorage host = SharedDirectoryStorage.open(directory, QUIET);
        NodeStorage first = host.group("quiet");
        NodeStorage second = host.group("busy")) {
      append(first.open("quiet", StorageFixture.IDENTITY, QUIET), 20);
      LogStore busy = second.open("busy", StorageFixture.IDENTITY, QUIET);
      try (NodeStorage third = host.group("large")) {
        append(third.open("large", StorageFixture.IDENTITY, QUIET), 0, 150);
      }
      for (int round = 0; round < 50; round++) {
        writeAndCompactSegment(busy, 5L * round);
      }

      host.delete("large");
      ((WalLogStore) busy).log.maintain();

      assertThat(new DataDirectory(directory).segments()).hasSizeLessThan(2 * SegmentCleaner.SLACK);
    }
  }

  private long lastSegment() throws IOException {
    List<Long> segments = new DataDirectory(directory).segments();
    return segments.get(segments.size() - 1);
  }

  /** The quiet group writes an entry in each round that is a multiple of the period. */
  private void write(int period, int bytes) throws IOException {
    try (SharedStorage host = SharedDirectoryStorage.open(directory, QUIET);
        NodeStorage first = host.group("quiet");
        NodeStorage second = host.group("busy")) {
      LogStore quiet = first.open("quiet", StorageFixture.IDENTITY, QUIET);
      LogStore busy = second.open("busy", StorageFixture.IDENTITY, QUIET);
      for (int round = 0; round < ROUNDS; round++) {
        if (round % period == 0) {
          append(quiet, bytes);
        }
        writeAndCompactSegment(busy, 5L * round);
        mostSegments = Math.max(mostSegments, new DataDirectory(directory).segments().size());
      }
    }
    try (SharedStorage host = SharedDirectoryStorage.open(directory, QUIET);
        NodeStorage first = host.group("quiet")) {
      LogStore quiet = first.open("quiet", StorageFixture.IDENTITY, QUIET);
      assertThat(quiet.read(1, quietEntries.size(), Long.MAX_VALUE)).isEqualTo(quietEntries);
    }
  }

  private void append(LogStore log, int bytes) throws IOException {
    long index = quietEntries.size() + 1;
    Entry entry = new Entry(0, index, EntryType.COMMAND, new byte[bytes]);
    log.append(List.of(entry), 0);
    quietEntries.add(entry);
  }

  private static void append(LogStore log, long before, long last) throws IOException {
    for (long index = before + 1; index <= last; index++) {
      log.append(List.of(new Entry(0, index, EntryType.COMMAND, new byte[3_000])), index);
    }
    log.sync();
  }

  private static void writeAndCompactSegment(LogStore log, long before) throws IOException {
    long last = before + 5;
    append(log, before, last);
    try (SnapshotStore.Writer image =
        log.snapshots().create(new UUID(1, last), new LogPosition(0, last), 0, MEMBERS)) {
      image.publish();
    }
    log.compact(last);
  }
}
