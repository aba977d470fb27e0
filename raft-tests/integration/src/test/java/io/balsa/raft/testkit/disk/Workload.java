package io.balsa.raft.testkit.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.balsa.raft.CorruptDataException;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.store.Identity;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.store.NodeStorage;
import io.balsa.raft.internal.store.SnapshotStore;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.SnapshotMetadata;
import io.balsa.raft.storage.TestStorage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.function.Consumer;

/** Writes to a log on a simulated disk, and tracks the logs that can be found after a crash. */
final class Workload {
  private static final Identity IDENTITY =
      new Identity(new UUID(1, 1), new NodeId("n1"), new UUID(2, 2));

  private static final int CHUNK = 2000;

  private final Opener opener;
  private final Random random;

  private ExpectedLog expectedLog;
  private Consumer<ExpectedLog> listener = p -> {};
  private NodeStorage storage;
  private LogStore log;

  /** Opens the storage of a group. */
  interface Opener {
    NodeStorage open() throws IOException;

    /** Returns the name of the group. */
    default String group() {
      return "group";
    }

    /** Runs the background work of the storage, unless another thread does. */
    default void idle(LogStore log) {
      TestStorage.maintain(log);
    }
  }

  Workload(SimulatedDisk disk, String directory, long segmentBytes, long seed) {
    this(disk, directory, segmentBytes, seed, ExpectedLog.NOTHING);
  }

  /** Continues a log with this expectation. */
  Workload(
      SimulatedDisk disk, String directory, long segmentBytes, long seed, ExpectedLog expectedLog) {
    this(() -> TestStorage.open(disk.root().resolve(directory), segmentBytes), seed, expectedLog);
  }

  Workload(Opener opener, long seed, ExpectedLog expectedLog) {
    this.opener = opener;
    this.random = new Random(seed);
    this.expectedLog = expectedLog;
  }

  ExpectedLog expectedLog() {
    return expectedLog;
  }

  /** Sets a listener for changes of the expectation. */
  void onChange(Consumer<ExpectedLog> newListener) {
    listener = newListener;
  }

  private void expect(ExpectedLog newExpected) {
    expectedLog = newExpected;
    listener.accept(newExpected);
  }

  /** Opens the directory, checks the recovered log, and continues with it. */
  void open() throws IOException {
    storage = opener.open();
    log = storage.open(opener.group(), IDENTITY, Environment.system());
    expect(expectedLog.check(log));
  }

  void run(int steps) throws IOException {
    for (int i = 0; i < steps; i++) {
      step();
    }
  }

  private void step() throws IOException {
    int choice = random.nextInt(14);
    if (choice == 0 || expectedLog.hardState().term() == 0) {
      save(expectedLog.hardState().term() + 1);
    } else if (choice < 6) {
      appendAtRandom();
    } else if (choice < 9) {
      sync();
    } else if (choice < 10) {
      idle();
    } else if (choice < 12) {
      compactAtRandom();
    } else if (choice < 13) {
      readAtRandom();
    } else if (random.nextInt(3) == 0) {
      receiveAtRandom();
    }
  }

  /** Reads the last entries, some of which can still wait for an fsync. */
  private void readAtRandom() throws IOException {
    List<Entry> entries = expectedLog.remaining();
    if (!entries.isEmpty()) {
      List<Entry> read = entries.subList(random.nextInt(entries.size()), entries.size());
      long last = expectedLog.current().size();
      assertThat(log.read(read.get(0).index(), last, Long.MAX_VALUE)).isEqualTo(read);
    }
  }

  private void compactAtRandom() throws IOException {
    SnapshotMetadata latest = expectedLog.snapshot();
    long covered = latest == null ? 0 : latest.index();
    if (expectedLog.synced().equals(expectedLog.current())
        && expectedLog.current().size() > covered) {
      snapshot(covered + 1 + random.nextInt(expectedLog.current().size() - (int) covered), 300);
    }
    if (expectedLog.snapshot() != null) {
      compact(random.nextInt((int) expectedLog.snapshot().index() + 1));
    }
  }

  private void receiveAtRandom() throws IOException {
    long index = expectedLog.commitIndex() + 1 + random.nextInt(20);
    LogPosition last = new LogPosition(expectedLog.hardState().term(), index);
    UUID id = SentSnapshot.id(random.nextLong(), random.nextInt(3000));
    install(SentSnapshot.of(opener.group(), id, last));
  }

  void save(long term) throws IOException {
    HardState state = new HardState(term, new NodeId("n" + random.nextInt(9)));
    expect(expectedLog.save(state));
    log.saveHardState(state);
  }

  void sync() throws IOException {
    log.sync();
    expect(expectedLog.sync());
  }

  /** Publishes a snapshot up to a committed index. */
  void snapshot(long index, int bytes) throws IOException {
    LogPosition last = expectedLog.current().get((int) index - 1).position();
    UUID id = SentSnapshot.id(random.nextLong(), bytes);
    try (SnapshotStore.Writer image = SentSnapshot.write(log.snapshots(), id, last)) {
      SnapshotMetadata expected = new SnapshotMetadata(id, last, 0, SentSnapshot.MEMBERS, 0);
      expect(expectedLog.attempt(expected));
      image.publish();
      expect(expectedLog.acknowledge(expected));
    }
  }

  void compact(long index) throws IOException {
    expect(expectedLog.compact(index));
    log.compact(index);
  }

  /** Receives the rest of a snapshot, and installs it like a follower. */
  void install(SentSnapshot sent) throws IOException {
    SnapshotMetadata snapshot = sent.snapshot();
    try (SnapshotStore.Receiver receipt = log.snapshots().receive(snapshot)) {
      receive(receipt, sent.bytes());
      try {
        receipt.verify();
      } catch (CorruptDataException e) {
        // A power cut can corrupt a partly received snapshot; then it is received again.
        assertThat(receipt.received()).as(e.getMessage()).isZero();
        receive(receipt, sent.bytes());
        receipt.verify();
      }
    }
    boolean reached = expectedLog.contains(snapshot.last());
    expect(expectedLog.attempt(snapshot));
    log.snapshots().activate(snapshot);
    if (!reached) {
      log.restartAfter(snapshot.last());
    }
    expect(expectedLog.acknowledge(snapshot));
    if (!reached) {
      expect(expectedLog.sync());
    }
  }

  private static void receive(SnapshotStore.Receiver receipt, byte[] bytes) throws IOException {
    while (receipt.received() < bytes.length) {
      int from = (int) receipt.received();
      receipt.write(Arrays.copyOfRange(bytes, from, Math.min(bytes.length, from + CHUNK)));
    }
  }

  void idle() {
    opener.idle(log);
  }

  /** Appends entries from an index on; they overwrite existing ones. */
  void append(long firstIndex, int count, int bytes) throws IOException {
    List<Entry> batch = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      batch.add(entry(firstIndex + i, bytes));
    }
    append(batch, expectedLog.commitIndex());
  }

  private Entry entry(long index, int bytes) {
    byte[] data = new byte[bytes];
    random.nextBytes(data);
    return new Entry(expectedLog.hardState().term(), index, EntryType.COMMAND, data);
  }

  private void append(List<Entry> batch, long commitHint) throws IOException {
    expect(expectedLog.append(batch, commitHint));
    log.append(batch, commitHint);
  }

  /** Appends entries unless there are unsynced ones, and syncs the log. */
  void writeAndSync() throws IOException {
    if (expectedLog.possible().size() == 1 && expectedLog.hardState().term() > 0) {
      appendAtRandom();
    }
    sync();
  }

  /** Appends entries while this thread syncs the log for another group, if that is possible. */
  void writeDuringSync() throws IOException {
    if (log != null
        && expectedLog.hardState().term() > 0
        && TestStorage.acceptsWritesDuringSync(log)) {
      appendAtRandom();
    }
  }

  private void appendAtRandom() throws IOException {
    long commitIndex = expectedLog.commitIndex();
    List<Entry> batch = new ArrayList<>();
    ExpectedLog after = expectedLog;
    for (int i = random.nextInt(6); i >= 0; i--) {
      long index = after.current().size() + 1L;
      if (random.nextInt(8) == 0) {
        index = commitIndex + 1 + random.nextInt((int) (index - commitIndex));
      }
      batch.add(entry(index, random.nextInt(200)));
      after = expectedLog.append(batch, commitIndex);
    }
    // As in Raft, only synced entries count as committed.
    List<Entry> durable = expectedLog.synced();
    List<Entry> current = after.current();
    int synced = 0;
    while (synced < Math.min(durable.size(), current.size())
        && durable.get(synced).equals(current.get(synced))) {
      synced++;
    }
    append(batch, Math.max(commitIndex, random.nextInt(synced + 1)));
  }

  /** The disk fails or the process is dead: closing reports this, but still closes the log. */
  void closeAfterFailure() {
    catchThrowableOfType(IOException.class, this::close);
  }

  void close() throws IOException {
    if (storage != null) {
      NodeStorage closing = storage;
      storage = null;
      closing.close();
    }
  }
}
