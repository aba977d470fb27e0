package io.balsa.raft.storage.wal;

import static io.balsa.raft.storage.wal.StorageFixture.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.storage.file.DiskSpace;
import io.balsa.raft.storage.file.FileIo;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LargeOffsetsTest {
  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(longs = {1L << 31, 1L << 32})
  void st13_supportsOffsetsBeyond32Bits(long border) throws IOException {
    Path file = directory.resolve(WalFormat.fileName(1));
    long size = border + (1 << 20);
    try (FileChannel sparse = FileIo.create(file)) {
      FileIo.write(sparse, ByteBuffer.allocate(1), size - 1);
    }
    SegmentPreallocator spare = new SegmentPreallocator(new DiskSpace(directory, 1000));
    try (LogAppender appender = new LogAppender(directory, StorageFixture.OWNER, spare);
        LogReader reader = new LogReader(directory, StorageFixture.OWNER)) {
      appender.resume(new RecoveredEnd(1, 1, size, border - 400, 0, 0, 1));
      GroupIndex index = new GroupIndex();
      for (int i = 1; i <= 100; i++) {
        GroupRecord record =
            GroupRecord.ofEntries(
                appender::allocate, GroupRecord.ENTRIES, 1, 0, 0, List.of(entry(i, 1, 20)));
        index.append(record.run(appender.append(record)));
      }
      appender.finish();
      for (long i = 1; i <= 100; i++) {
        assertThat(reader.read(1, index.find(i), i)).startsWith(entry(i, 1, 20));
      }
      try (SegmentReader segment = new SegmentReader(file, 1, StorageFixture.OWNER.seed(1))) {
        assertThat(new SegmentTail(segment, 0).isSyncedBeyond(border)).isTrue();
        assertThat(segment.offset()).isBetween(border, border + 12_000);
      }
    }
  }
}
