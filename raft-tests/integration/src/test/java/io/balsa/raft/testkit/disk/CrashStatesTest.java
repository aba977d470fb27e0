package io.balsa.raft.testkit.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.SnapshotMetadata;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Crashes the durable log at every operation on its files. It must open again with all acknowledged
 * data and without unwritten data. Opening it twice must give the same log.
 */
class CrashStatesTest {
  private static final boolean EXHAUSTIVE = Boolean.getBoolean("balsa.exhaustive");
  private static final int MOST = EXHAUSTIVE ? 600 : 16;
  private static final int SMALL_SEGMENT = 400;
  private static final int LARGE_SEGMENT = 100_000;

  /**
   * One of this many power cuts is followed by crashes during the recovery; of dead processes more
   * are.
   */
  private static final int SAMPLED = EXHAUSTIVE ? 1 : 101;

  /** The log goes on with one of this many different contents of the disk. */
  private static final int CONTINUED = EXHAUSTIVE ? 1 : 5;

  /** Later than all other indexes. */
  private static final SentSnapshot LATER = later();

  private static SentSnapshot later() {
    try {
      return SentSnapshot.of(SentSnapshot.id(7, 10), new LogPosition(1, 1000));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The contents of the disks on which this test has already continued the log. */
  private final Set<Long> continued = new HashSet<>();

  private interface Run {
    void run(Workload workload) throws IOException;
  }

  /** Runs the preparation, and then the run with a crash at each of its points. */
  private void crashEverywhere(long segmentBytes, Run before, Run run) throws IOException {
    SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(1));
    Workload workload = new Workload(disk, "data/n1", segmentBytes, 42);
    before.run(workload);
    CrashStates<ExpectedLog> states = CrashStates.of(disk, workload.expectedLog()).atMost(MOST);
    workload.onChange(states::expect);
    run.run(workload);
    workload.close();
    int deaths = EXHAUSTIVE ? 1 : states.points() < 80 ? 3 : 11;
    int[] seen = new int[1];
    int count =
        states.forEach(state -> {
          if (seen[0]++ % (state.powerCut() ? SAMPLED : deaths) == 0) {
            crashDuringRecovery(state, segmentBytes);
          }
          reopen(state, segmentBytes);
        });
    assertThat(count).isGreaterThan(20);
  }

  private void crashDuringRecovery(CrashStates.State<ExpectedLog> state, long segmentBytes)
      throws IOException {
    SimulatedDisk disk = state.disk().copy();
    Workload workload = new Workload(disk, "data/n1", segmentBytes, 1, state.expected());
    CrashStates<ExpectedLog> states = CrashStates.of(disk, workload.expectedLog()).atMost(MOST / 8);
    workload.onChange(states::expect);
    workload.open();
    workload.close();
    states.forEach(again -> reopen(again, segmentBytes));
  }

  /**
   * Opens a crashed disk and checks the log. Then opens some disks again, writes to them, and opens
   * them once more. Disks with equal content go on in the same way, so one of them is enough.
   */
  private void reopen(CrashStates.State<ExpectedLog> state, long segmentBytes) throws IOException {
    SimulatedDisk disk = state.disk();
    boolean goesOn =
        continued.add(disk.driver().tree().fingerprint()) && continued.size() % CONTINUED == 0;
    Workload workload = new Workload(disk, "data/n1", segmentBytes, 7, state.expected());
    workload.open();
    if (goesOn) {
      goOn(disk, workload);
    }
    workload.close();
  }

  private static void goOn(SimulatedDisk disk, Workload workload) throws IOException {
    ExpectedLog found = workload.expectedLog();
    disk.killProcess();
    workload.closeAfterFailure();
    workload.open();
    assertThat(workload.expectedLog()).isEqualTo(found);
    long term = found.hardState().term() + 1;
    workload.save(term);
    workload.append(found.current().size() + 1L, 2, 30);
    workload.sync();
    cutPower(disk, workload);
    workload.open();
    if (found.snapshot() != null) {
      receiveMore(disk, workload, found.snapshot());
    }
  }

  private static void cutPower(SimulatedDisk disk, Workload workload) {
    disk.cutPower();
    workload.closeAfterFailure();
    disk.restorePower();
  }

  /** An unfinished snapshot does not prevent another one, and none of its data returns. */
  private static void receiveMore(SimulatedDisk disk, Workload workload, SnapshotMetadata latest)
      throws IOException {
    workload.compact(latest.index());
    workload.install(LATER);
    cutPower(disk, workload);
    workload.open();
    assertThat(
            disk.files().stream().filter(file -> file.startsWith("/data/n1/groups/1/snapshots/")))
        .hasSize(1);
  }

  private static void open(Workload workload) throws IOException {
    workload.open();
    workload.save(1);
  }

  @Tag("slow")
  @Test
  void st01_crashDuringCreationOfDirectory() throws IOException {
    crashEverywhere(
        SMALL_SEGMENT,
        workload -> {},
        workload -> {
          workload.open();
          workload.close();
        });
  }

  @Tag("slow")
  @Test
  void st05_crashWhileSegmentsAreFilled() throws IOException {
    crashEverywhere(
        SMALL_SEGMENT,
        CrashStatesTest::open,
        workload -> {
          for (int i = 0; i < 12; i++) {
            workload.append(workload.expectedLog().current().size() + 1L, 1 + i % 3, 10 * i);
            if (i % 2 == 1) {
              workload.sync();
            }
            if (i % 5 == 4) {
              workload.idle();
            }
          }
          // One batch spans several segments, and one entry needs a segment of its own.
          workload.append(workload.expectedLog().current().size() + 1L, 6, 100);
          workload.sync();
          workload.append(workload.expectedLog().current().size() + 1L, 1, 1000);
          workload.sync();
        });
  }

  @Tag("slow")
  @Test
  void st01_crashDuringLongBatch() throws IOException {
    crashEverywhere(
        LARGE_SEGMENT,
        CrashStatesTest::open,
        workload -> {
          workload.append(1, 5, 700);
          workload.sync();
          workload.append(6, 3, 2500);
          workload.append(9, 4, 10);
          workload.append(13, 1, 5000);
          workload.sync();
          workload.idle();
          workload.append(14, 2, 3000);
        });
  }

  @Tag("slow")
  @Test
  void st05_crashDuringOverwrite() throws IOException {
    crashEverywhere(
        SMALL_SEGMENT,
        workload -> {
          open(workload);
          workload.append(1, 10, 40);
          workload.sync();
        },
        workload -> {
          workload.save(2);
          workload.append(6, 3, 50);
          workload.append(7, 1, 60);
          workload.sync();
          workload.save(3);
          workload.append(1, 4, 70);
          workload.append(5, 4, 10);
          workload.sync();
          workload.append(8, 2, 10);
        });
  }

  @Tag("slow")
  @Test
  void el01_crashDuringSaveOfTermAndVote() throws IOException {
    crashEverywhere(
        LARGE_SEGMENT,
        workload -> {
          open(workload);
          workload.append(1, 2, 10);
        },
        workload -> {
          for (int term = 2; term < 8; term++) {
            workload.save(term);
            if (term % 3 != 0) {
              workload.sync();
            }
          }
          workload.append(3, 2, 10);
          workload.sync();
          workload.save(8);
        });
  }

  @Tag("slow")
  @Test
  void st05_crashDuringCloseAndOpen() throws IOException {
    crashEverywhere(
        SMALL_SEGMENT,
        workload -> {
          open(workload);
          workload.append(1, 7, 40);
          workload.sync();
          workload.append(8, 1, 40);
        },
        workload -> {
          workload.close();
          workload.open();
          workload.append(workload.expectedLog().current().size() + 1L, 3, 50);
          workload.close();
          workload.open();
          workload.close();
        });
  }

  private static void openWithSnapshot(Workload workload) throws IOException {
    open(workload);
    workload.append(1, 8, 40);
    workload.save(2);
    workload.append(7, 14, 40);
    workload.sync();
    workload.snapshot(5, 100);
    workload.append(21, 2, 40);
  }

  @Tag("slow")
  @Test
  void sn03_crashDuringPublicationOfSnapshot() throws IOException {
    crashEverywhere(
        SMALL_SEGMENT,
        CrashStatesTest::openWithSnapshot,
        workload -> {
          workload.snapshot(10, 70_000);
          workload.snapshot(15, 0);
          workload.append(23, 2, 40);
          workload.snapshot(20, 10);
        });
  }

  /** Overwritten entries must not return, even from a corrupt segment. */
  @Tag("slow")
  @Test
  void sn10_crashDuringReplacementByEqualPosition() throws IOException {
    crashEverywhere(
        SMALL_SEGMENT,
        CrashStatesTest::openWithSnapshot,
        workload -> {
          for (int bytes : new int[] {300, 0, 70_000, 10}) {
            workload.snapshot(5, bytes);
          }
          workload.append(23, 2, 40);
          workload.sync();
        });
  }

  @Tag("slow")
  @Test
  void sn02_crashDuringCompaction() throws IOException {
    crashEverywhere(
        SMALL_SEGMENT,
        CrashStatesTest::openWithSnapshot,
        workload -> {
          workload.compact(5);
          workload.snapshot(16, 10);
          workload.compact(12);
          workload.append(22, 8, 40);
          workload.compact(16);
          workload.close();
          workload.open();
          workload.sync();
          // Overwrites entries of several segments, back to an earlier one.
          workload.save(3);
          workload.append(18, 13, 40);
          workload.sync();
          workload.snapshot(30, 10);
          workload.compact(30);
        });
  }

  /** The whole log waits for the compaction, which can remove hundreds of segments. */
  @Tag("slow")
  @Test
  void compactionForcesDirectoryOnce() throws IOException {
    SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(1));
    Workload workload = new Workload(disk, "data/n1", SMALL_SEGMENT, 42);
    open(workload);
    workload.append(1, 200, 100);
    workload.sync();
    workload.snapshot(200, 10);
    int files = disk.files().size();
    long forces = disk.forces();
    workload.compact(200);
    assertThat(disk.files()).hasSizeLessThan(files - 60);
    // The state of the group may begin new segments.
    assertThat(disk.forces()).isLessThan(forces + 20);
    workload.close();
  }

  private void crashWhileReceiving(long term, long index, int bytes) throws IOException {
    SentSnapshot sent = SentSnapshot.of(SentSnapshot.id(5, bytes), new LogPosition(term, index));
    crashEverywhere(
        SMALL_SEGMENT,
        CrashStatesTest::openWithSnapshot,
        workload -> {
          workload.install(sent);
          workload.append(workload.expectedLog().current().size() + 1L, 6, 60);
          workload.sync();
          workload.compact(index);
          workload.append(workload.expectedLog().current().size() + 1L, 1, 60);
        });
  }

  @Tag("slow")
  @Test
  void sn02_crashDuringInstallationBeyondLog() throws IOException {
    crashWhileReceiving(2, 40, 3000);
  }

  @Tag("slow")
  @Test
  void sn02_crashDuringInstallationOfOtherTerm() throws IOException {
    crashWhileReceiving(1, 15, 500);
  }

  @Tag("slow")
  @Test
  void sn01_crashDuringInstallationWithinLog() throws IOException {
    crashWhileReceiving(2, 15, 500);
  }

  @Test
  void sn02_crashDuringConsecutiveSnapshots() throws IOException {
    SentSnapshot first = SentSnapshot.of(SentSnapshot.id(5, 10), new LogPosition(2, 40));
    SentSnapshot second = SentSnapshot.of(SentSnapshot.id(6, 10), new LogPosition(2, 80));
    crashEverywhere(
        SMALL_SEGMENT,
        CrashStatesTest::openWithSnapshot,
        workload -> {
          workload.install(first);
          workload.install(second);
          workload.append(81, 12, 60);
          workload.sync();
          workload.snapshot(90, 10);
          workload.compact(90);
        });
  }

  @Tag("slow")
  @Test
  void st06_crashAfterDeathOfProcess() throws IOException {
    SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(3));
    Workload workload = new Workload(disk, "data/n1", SMALL_SEGMENT, 3);
    open(workload);
    workload.append(1, 5, 60);
    workload.sync();
    workload.append(6, 4, 60);
    disk.killProcess();
    workload.closeAfterFailure();
    // The log returns unsynced entries of the dead process, so they must be durable from then on.
    CrashStates<ExpectedLog> states = CrashStates.of(disk, workload.expectedLog()).atMost(MOST);
    workload.onChange(states::expect);
    workload.open();
    workload.append(workload.expectedLog().current().size() + 1L, 2, 60);
    workload.sync();
    workload.close();
    states.forEach(state -> reopen(state, SMALL_SEGMENT));
  }

  static LongStream seeds() {
    long given = Long.getLong("balsa.seed", 0);
    return given != 0 ? LongStream.of(given) : LongStream.rangeClosed(1, EXHAUSTIVE ? 100 : 3);
  }

  @Tag("slow")
  @ParameterizedTest(name = "-Dbalsa.seed={0}")
  @MethodSource("seeds")
  void st05_crashDuringRandomRun(long seed) throws IOException {
    SplittableRandom random = new SplittableRandom(seed);
    SimulatedDisk disk = new SimulatedDisk(random);
    int segmentBytes = 800 + random.nextInt(1500);
    Workload workload = new Workload(disk, "data/n1", segmentBytes, seed);
    CrashStates<ExpectedLog> states = CrashStates.of(disk, workload.expectedLog()).atMost(MOST / 4);
    workload.onChange(states::expect);
    workload.open();
    workload.run(EXHAUSTIVE ? 100 : 30);
    workload.close();
    states.forEach(state -> reopen(state, segmentBytes));
  }
}
