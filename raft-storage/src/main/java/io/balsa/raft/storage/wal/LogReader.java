package io.balsa.raft.storage.wal;

import io.balsa.raft.CorruptDataException;
import io.balsa.raft.core.log.Entry;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads entries while another thread writes. Not thread-safe. Each checksum is verified again,
 * because the disk may have changed since recovery.
 */
public final class LogReader implements Closeable {
  private final Path directory;
  private final Owner owner;

  /** The segment of the latest run; null before the first one. */
  private SegmentReader segment;

  public LogReader(Path directory, Owner owner) {
    this.directory = directory;
    this.owner = owner;
  }

  /**
   * Returns the entries of a run from an index on.
   *
   * @throws CorruptDataException if they are corrupt, or their segment was removed meanwhile and
   *     its file is used again
   * @throws java.nio.file.NoSuchFileException if their segment was removed meanwhile
   */
  public List<Entry> read(int group, GroupIndex.Run run, long from) throws IOException {
    SegmentReader reader = open(run.segment());
    List<Entry> entries = new ArrayList<>(); // from the first entry of the run on
    long end = run.offset() + run.length();
    reader.goTo(run.offset(), end);
    collect(reader, group, run, entries);
    long stop = reader.offset();
    // A corrupt header of another group hides where the next record begins.
    boolean isShared = run.bytes() < run.length();
    for (long at = run.offset() + 8;
        isShared && at < end && entries.size() < run.count();
        at += 8) {
      reader.goTo(at, end);
      collect(reader, group, run, entries);
    }
    if (entries.size() < run.count()) {
      throw new CorruptDataException(
          reader.file().toString(),
          stop,
          run.first() + entries.size(),
          "checksum mismatch in a record");
    }
    return entries.subList((int) Math.max(0, from - run.first()), entries.size());
  }

  /** Adds the next entries of a run, up to its end or to bytes that are not a valid record. */
  private static void collect(
      SegmentReader reader, int group, GroupIndex.Run run, List<Entry> entries) throws IOException {
    while (entries.size() < run.count() && reader.next()) {
      RecordHeader header = reader.header();
      if (header.group() != group || !GroupRecord.hasEntries(header.type())) {
        reader.skip();
        continue;
      }
      byte[] data = new byte[header.length()];
      if (!reader.verify(data)) {
        return;
      }
      GroupRecord record = new GroupRecord(group, header.type(), ByteBuffer.wrap(data));
      for (Entry entry : record.entries(null)) {
        if (entry.index() == run.first() + entries.size() && entry.index() <= run.last()) {
          entries.add(entry);
        }
      }
    }
  }

  private SegmentReader open(long number) throws IOException {
    if (segment == null || segment.number() != number) {
      close();
      Path file = directory.resolve(WalFormat.fileName(number));
      segment = new SegmentReader(file, number, owner.seed(number));
    }
    return segment;
  }

  @Override
  public void close() throws IOException {
    if (segment != null) {
      segment.close();
    }
  }
}
