package io.balsa.raft.storage.wal;

import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.internal.store.Identity;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.store.NodeStorage;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.storage.QuietEnvironment;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/** A data directory under test, with the identity of its node. */
public final class StorageFixture implements AutoCloseable {
  public static final String GROUP = "counter";
  public static final Identity IDENTITY =
      new Identity(new UUID(1, 2), new NodeId("n1"), new UUID(0x1111, 0x2222));

  static final Owner OWNER = Owner.create(IDENTITY.nodeId(), new QuietEnvironment(0).random());

  /** The offset of the first entry after {@link #openInTerm100}. */
  public static final int FIRST_ENTRY =
      WalFormat.SEGMENT_HEADER + 2 * stateRecord() + WalFormat.MARK_RECORD;

  /** Returns the size of a state record without a vote. */
  private static int stateRecord() {
    GroupRecord.State state =
        new GroupRecord.State(
            GROUP, IDENTITY.incarnation(), LogPosition.ZERO, 0, HardState.INITIAL);
    try {
      GroupRecord record =
          GroupRecord.ofState(ByteBuffer::allocate, GroupRecord.STATE, 1, 0, state);
      return WalFormat.recordSize(record.data().limit());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public final Path directory;
  private final long segmentBytes;
  private NodeStorage storage;
  private LogStore log;

  public StorageFixture(Path directory, long segmentBytes) {
    this.directory = directory;
    this.segmentBytes = segmentBytes;
  }

  public static Entry entry(long index, long term, int bytes) {
    byte[] data = new byte[bytes];
    for (int i = 0; i < bytes; i++) {
      data[i] = (byte) (31 * index + 7 * term + i);
    }
    return new Entry(term, index, EntryType.COMMAND, data);
  }

  public static List<Entry> entries(long first, long last, long term) {
    List<Entry> entries = new ArrayList<>();
    for (long i = first; i <= last; i++) {
      entries.add(entry(i, term, (int) (i % 13)));
    }
    return entries;
  }

  public LogStore open() throws IOException {
    close();
    storage = NodeStorage.of(FileStorage.open(directory));
    try {
      log = storage.open(GROUP, IDENTITY, new QuietEnvironment(segmentBytes));
    } catch (IOException e) {
      close();
      throw e;
    }
    return log;
  }

  /** Opens the log and allows entries of terms up to 100. */
  public LogStore openInTerm100() throws IOException {
    LogStore opened = open();
    opened.saveHardState(new HardState(100, null));
    return opened;
  }

  void append(long first, long last, long term) throws IOException {
    log.append(entries(first, last, term), 0);
  }

  public List<Entry> all() throws IOException {
    long last = new LogLength(log).last();
    return last == 0 ? List.of() : log.read(1, last, Long.MAX_VALUE);
  }

  public Path segment(long number) {
    return directory.resolve("wal").resolve(WalFormat.fileName(number));
  }

  StorageFixture copyTo(Path target) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted().toList()) {
        Path to = target.resolve(directory.relativize(file).toString());
        if (Files.isDirectory(file)) {
          Files.createDirectories(to);
        } else if (!file.endsWith("LOCK")) {
          Files.copy(file, to);
        }
      }
    }
    return new StorageFixture(target, segmentBytes);
  }

  @Override
  public void close() throws IOException {
    if (storage != null) {
      storage.close();
      storage = null;
    }
  }

  /** Finds the last index of a log by reading beyond it. */
  private record LogLength(LogStore log) {
    long last() throws IOException {
      long low = 0;
      long high = 1;
      while (has(high)) {
        low = high;
        high *= 2;
      }
      while (high - low > 1) {
        long middle = (low + high) / 2;
        if (has(middle)) {
          low = middle;
        } else {
          high = middle;
        }
      }
      return low;
    }

    private boolean has(long index) throws IOException {
      try {
        return log.read(index, index, 1).size() == 1;
      } catch (IndexOutOfBoundsException e) {
        return false;
      }
    }
  }
}
