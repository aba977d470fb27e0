package io.balsa.raft.internal.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.settings.NodeSettings;
import io.balsa.raft.internal.settings.TestSettings;
import org.junit.jupiter.api.Test;

/** The election timeout is one second, so a write is slow after half a second. */
class DiskMonitorTest {
  private long nanos;
  private final NodeSettings settings = TestSettings.of(() -> nanos);
  private final DiskMonitor disk =
      new DiskMonitor(
          TestSettings.events(),
          settings.electionTimeout(),
          settings.tickNanos(),
          () -> nanos,
          this::inspect);
  private boolean isLogThreadFree = true;
  private int requests;
  private int inspections;

  private void inspect() {
    requests++;
    if (isLogThreadFree) {
      inspections++;
      disk.endWrite();
    }
  }

  private void pass(long millis) {
    long ticks = millis * 1_000_000 / settings.tickNanos();
    for (long i = 0; i < ticks; i++) {
      nanos += settings.tickNanos();
      disk.tick(1, false);
    }
  }

  @Test
  void slowWriteIsAProblemForTenElectionTimeouts() {
    pass(40); // the first inspection
    disk.beginWrite();
    pass(480);
    assertThat(disk.problem()).isEmpty();
    pass(60);
    assertThat(disk.problem()).startsWith("the disk is slow");
    disk.endWrite();
    pass(9_000);
    assertThat(disk.problem()).startsWith("the disk is slow");
    pass(2_000);
    assertThat(disk.problem()).isEmpty();
  }

  @Test
  void seriesOfSlowSyncsLastsUntilAFastOneAndHidesNoOtherProblem() {
    pass(40);
    for (int i = 0; i < 10; i++) {
      disk.beginWrite();
      pass(320);
      disk.synced(320_000_000);
      disk.endWrite();
    }
    pass(20_000);
    disk.setReadFailure("a read has failed");
    pass(100);
    assertThat(disk.problem()).contains("the disk is slow", "a read has failed");
    disk.synced(1);
    pass(100);
    assertThat(disk.problem()).isEqualTo("a read has failed");
  }

  @Test
  void pauseOfProcessDoesNotLookLikeSlowDisk() {
    pass(40);
    disk.beginWrite();
    pass(100);
    nanos += 5_000_000_000L;
    disk.tick(1, false);
    disk.endWrite();
    pass(100);
    assertThat(disk.problem()).isEmpty();
  }

  @Test
  void seriesOfPausesDoesNotLookLikeSlowDisk() {
    for (int i = 0; i < 20; i++) {
      disk.beginWrite();
      nanos += 300_000_000;
      disk.tick(7, false);
      disk.synced(300_000_000);
      disk.endWrite();
    }
    pass(100);
    assertThat(disk.problem()).isEmpty();
  }

  @Test
  void manyFastWritesAreNotSlow() {
    for (int i = 0; i < 100; i++) {
      disk.beginWrite();
      pass(40);
      disk.endWrite();
    }
    assertThat(disk.problem()).isEmpty();
  }

  /** The log thread of a busy node is always in a write. */
  @Test
  void inspectsTheStorageBetweenWritesButNotDuringOneThatHangs() {
    isLogThreadFree = false;
    for (int i = 0; i < 60; i++) {
      disk.beginWrite();
      pass(200);
    }
    assertThat(requests).isEqualTo(3);
    pass(60_000);
    assertThat(requests).isEqualTo(3);
  }

  /** The groups of a host share the log thread. */
  @Test
  void writeOfAnotherGroupThatHangsIsAProblem() {
    pass(1_000);
    isLogThreadFree = false;
    pass(5_000);
    assertThat(disk.problem()).startsWith("the disk is slow");
  }
}
