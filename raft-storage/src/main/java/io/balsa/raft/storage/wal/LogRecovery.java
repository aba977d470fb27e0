package io.balsa.raft.storage.wal;

import io.balsa.raft.CorruptDataException;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.internal.support.BackgroundLogger;
import io.balsa.raft.storage.file.FileIo;
import io.balsa.raft.storage.file.NewerFormatException;
import io.balsa.raft.storage.wal.GroupTable.Corruption;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;

/**
 * Reads the segments in order, passes each record to the groups, and finds the end of the log.
 *
 * <p>It relies on two kinds of records: a <i>mark</i> says how far its segment was synced, and a
 * <i>seal</i> ends a segment that has a successor.
 *
 * <ul>
 *   <li>Only the last segment can have unsynced writes. Invalid bytes in an earlier segment are
 *       corruption. The one exception is the seal of a segment with a successor, which a crash can
 *       leave incomplete.
 *   <li>In the last segment, invalid bytes at {@code p} are the incomplete last write, unless a
 *       later mark proves that the segment was synced beyond {@code p}. Then they are corruption.
 *   <li>After corruption, the log continues with the next valid record. The numbers of the records
 *       show which ones are missing, and {@link GroupTable} finds out whose they were.
 *   <li>Only {@link #repair} changes files. Afterwards the recovered log is durable, also if a
 *       write or fsync of the previous process failed.
 * </ul>
 *
 * <pre>
 *   header  records …  mark(synced to a)  records …  mark(synced to b)  records …  zeros
 *                    a                            b
 *   invalid at p:   p &lt; b  corrupt, the second mark proves it        p &gt;= b  removed
 * </pre>
 */
public final class LogRecovery {
  private static final BackgroundLogger LOG = new BackgroundLogger(LogRecovery.class);

  private final Path directory;
  private final Owner owner;
  private final GroupTable groups;

  /** The number of the first segment of the log. */
  private long first;

  private long lastRecord;

  /** The checksum of the last record in the current segment that is not a mark, 0 if none. */
  private int chain;

  /** The end of the last valid record in the current segment. */
  private long end;

  /** The offset from which on the current segment has no corrupt record. */
  private long validFrom;

  private boolean sealed;

  /**
   * Whether the header after the last valid record continues the log, and is that of a manifest.
   */
  private boolean isCorruptManifest;

  /** Writes the seal of the last segment but one, if it is missing. */
  private SharedLog.Write seal = () -> {};

  /** The place for the next mark: at the last valid record if that is a mark, else after it. */
  private long markAt;

  public LogRecovery(Path directory, Owner owner, GroupTable groups) {
    this.directory = directory;
    this.owner = owner;
    this.groups = groups;
  }

  /**
   * Reads the log. Changes nothing.
   *
   * @param numbers the numbers of its segments, ascending and not empty
   * @throws CorruptDataException if the end of the log is corrupt or missing, so that any group can
   *     have lost its last record
   */
  public RecoveredEnd recover(List<Long> numbers) throws IOException {
    first = firstAfterGap(numbers);
    long last = numbers.getLast();
    for (long number = first; number <= last; number++) {
      begin(header(number));
      read(number, number == last);
    }
    if (sealed) {
      throw corrupt(last + 1, 0, "the segment is missing, but the log continued in it");
    }
    Corruption fatal = groups.fatalCorruption(first);
    if (fatal != null) {
      throw corrupt(fatal.segment(), fatal.offset(), fatal.detail());
    }
    groups.endRecovery();
    return new RecoveredEnd(
        first, last, header(last).size(), markAt, lastRecord, chain, groups.highest());
  }

  private static long firstAfterGap(List<Long> numbers) {
    int i = numbers.size() - 1;
    while (i > 0 && numbers.get(i - 1) == numbers.get(i) - 1) {
      i--;
    }
    return numbers.get(i);
  }

  private SegmentHeader header(long number) throws IOException {
    SegmentHeader header = SegmentHeader.read(file(number), groups.firstUnknownIndex());
    if (header.number() != number || !header.owner().equals(owner)) {
      throw corrupt(number, 0, "the file has another place, or is of another directory");
    }
    return header;
  }

  /** Checks that a segment continues the log, and skips the records that are missing before it. */
  private void begin(SegmentHeader header) throws IOException {
    if (header.number() == first && (first > 1 || header.lastRecord() == 0)) {
      lastRecord = header.lastRecord();
      groups.beginAfter(lastRecord);
    } else if (header.lastRecord() < lastRecord || header.number() == first) {
      throw corrupt(header.number(), 0, "the segment does not continue the previous one");
    } else if (header.lastRecord() > lastRecord || header.previous() != chain) {
      report(new Corruption(header.number() - 1, end, "checksum mismatch in a record"));
      skip(Math.min(lastRecord + 1, header.lastRecord()), header.lastRecord());
    } else if (!sealed) {
      seal = missingSeal(header.number() - 1);
    }
    chain = 0;
  }

  /** Returns a task that seals the previous segment. A crash has interrupted this. */
  private SharedLog.Write missingSeal(long number) {
    ByteBuffer encoded = mark(WalFormat.SEAL, number, end);
    long offset = end;
    return () -> {
      try (FileChannel channel = FileIo.openForWriting(file(number))) {
        FileIo.write(channel, encoded, offset);
        channel.force(false);
      }
    };
  }

  private ByteBuffer mark(int type, long number, long synced) {
    RecordBuffer records = new RecordBuffer();
    records.begin(owner.seed(number), chain);
    records.noteGroup(groups.highest());
    records.mark(type, lastRecord, synced);
    return records.take();
  }

  private void report(Corruption next) {
    LOG.error("{} is corrupt at offset {}: {}", file(next.segment()), next.offset(), next.detail());
    groups.report(next);
  }

  private void skip(long from, long upTo) {
    groups.skip(from, upTo);
    lastRecord = upTo;
  }

  private void read(long number, boolean last) throws IOException {
    try (SegmentReader reader = new SegmentReader(file(number), number, owner.seed(number))) {
      SegmentTail tail = new SegmentTail(reader, lastRecord);
      readRecords(reader, WalFormat.SEGMENT_HEADER);
      // Without a later record, only the seal is missing, or the next segment shows what else.
      while (!sealed && (!last || tail.isSyncedBeyond(end)) && tail.findRecord(end)) {
        skipTo(reader);
        readRecords(reader, reader.offset());
      }
    }
  }

  /**
   * Continues with the next valid record after corrupt bytes. If no record is missing, these bytes
   * were a mark, or the last record is not the one that was there when the next one was written.
   */
  private void skipTo(SegmentReader next) {
    RecordHeader header = next.header();
    long upTo = header.number() - (header.isMark() ? 0 : 1);
    long from = upTo == lastRecord && header.previous() != chain ? lastRecord : lastRecord + 1;
    if (from <= upTo) {
      report(new Corruption(next.number(), end, "checksum mismatch in a synced record"));
    } else {
      LOG.warn("{}: ignored a corrupt mark at offset {}", next.file(), end);
    }
    skip(from, upTo);
    if (isCorruptManifest && from == upTo) {
      groups.skipManifest();
    }
    chain = header.previous();
  }

  /** Reads valid records up to the first one that is not. */
  private void readRecords(SegmentReader reader, long from) throws IOException {
    validFrom = from;
    sealed = false;
    isCorruptManifest = false;
    markAt = from;
    reader.goTo(from, reader.fileSize());
    while (!sealed && reader.next() && reader.header().previous() == chain) {
      byte[] data = new byte[reader.header().length()];
      if (!reader.verify(data)) {
        RecordHeader header = reader.header();
        isCorruptManifest =
            header.type() == GroupRecord.MANIFEST
                && header.group() == 0
                && header.number() == lastRecord + 1;
        break;
      }
      accept(reader, data);
    }
    end = reader.offset();
  }

  private void accept(SegmentReader reader, byte[] data) throws IOException {
    RecordHeader header = reader.header();
    int type = header.type();
    NewerFormatException.check(reader.file(), "record type", type, WalFormat.highestKnown(type));
    if (header.isMark()) {
      long synced = data.length == WalFormat.MARK_PAYLOAD ? ByteBuffer.wrap(data).getLong() : -1;
      if (synced < 0 || synced > reader.offset()) {
        throw corrupt(reader.number(), reader.offset(), "a mark contradicts the records before it");
      }
      groups.noteGroup(header.group());
      sealed = type == WalFormat.SEAL;
      markAt = reader.offset();
    } else {
      GroupRecord record = new GroupRecord(header.group(), type, ByteBuffer.wrap(data));
      NewerFormatException.check(
          reader.file(), "entry type", record.highestEntryType(), EntryType.values().length - 1L);
      lastRecord = header.number();
      groups.accept(reader.location(), record);
      markAt = reader.nextOffset();
      chain = header.checksum();
    }
  }

  /**
   * Removes obsolete segments whose removal a crash has interrupted, and writes a missing seal.
   * Copies the end of the log to a new file, without the incomplete write of a crash.
   *
   * @param numbers the numbers of all segments
   */
  void repair(List<Long> numbers, RecoveredEnd recovered) throws IOException {
    if (numbers.get(0) < first) {
      numbers.stream().filter(n -> n < first).map(this::file).forEach(FileIo::removeIfPossible);
    }
    Path file = file(recovered.segment());
    Path copy = directory.resolve(SegmentPreallocator.EMPTY);
    // After a later corruption, only this mark proves that the copied records were synced.
    ByteBuffer mark = mark(WalFormat.MARK, recovered.segment(), recovered.offset());
    FileIo.copy(file, copy, recovered.offset(), mark, recovered.size());
    verify(copy, recovered);
    FileIo.publish(copy, file);
    seal.run(); // not before the name of the last segment is durable
  }

  /**
   * Checks the copy, because unsynced records can disappear from the memory of the operating system
   * at any time.
   */
  private void verify(Path copy, RecoveredEnd recovered) throws IOException {
    long number = recovered.segment();
    try (SegmentReader reader = new SegmentReader(copy, number, owner.seed(number))) {
      reader.goTo(validFrom, recovered.offset());
      boolean valid = true;
      while (valid && reader.next()) {
        valid = reader.verify(null);
      }
      if (reader.offset() < recovered.offset()) {
        throw new IOException(file(number) + " changed while it was copied");
      }
    }
  }

  private Path file(long number) {
    return directory.resolve(WalFormat.fileName(number));
  }

  private CorruptDataException corrupt(long number, long offset, String detail) {
    return DataDirectory.corruptForAll(file(number), offset, groups.firstUnknownIndex(), detail);
  }
}
