package io.balsa.raft.internal.request;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** All times are microseconds. */
class BatchGathererTest {
  private final BatchGatherer gatherer = new BatchGatherer();
  private long now;
  private long lastIndex;
  private long persisted;
  private long committed;
  private long arrivals;

  private void pass(long micros) {
    now += micros;
    gatherer.update(persisted, committed, arrivals, 0, now * 1000);
  }

  private void appendAndSync(int commands, long syncTime) {
    lastIndex += commands;
    gatherer.onAppended(lastIndex, commands, now * 1000);
    persisted = lastIndex;
    pass(syncTime);
  }

  private void commit(long after) {
    committed = lastIndex;
    pass(after);
  }

  private void arrive(int commands, long after) {
    arrivals += commands;
    pass(after);
  }

  private boolean holds() {
    gatherer.beginHolding();
    return gatherer.isHolding();
  }

  /** Returns whether the next batch has waited. */
  private boolean round(long commitTime, long returnTime) {
    appendAndSync(8, 1200);
    boolean hasWaited = holds();
    commit(commitTime);
    arrive(8, returnTime);
    return hasWaited;
  }

  private int waitsIn(int rounds, long commitTime, long returnTime) {
    int waits = 0;
    for (int i = 0; i < rounds; i++) {
      waits += round(commitTime, returnTime) ? 1 : 0;
    }
    return waits;
  }

  @Test
  void batchWaitsUntilTheCallersOfTheLastOneHaveReturned() {
    appendAndSync(8, 1000);
    assertThat(holds()).isTrue();
    arrive(3, 10); // other callers
    commit(100);
    assertThat(gatherer.awaited()).isEqualTo(11);
    arrive(7, 100);
    assertThat(holds()).isTrue();
    arrive(1, 10);
    assertThat(holds()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"10", "900", "5000"})
  void loneCallerNeverWaits(long thinkTime) {
    for (int i = 0; i < 3; i++) {
      appendAndSync(1, 1000);
      commit(100);
      arrive(1, thinkTime);
      assertThat(holds()).isFalse();
    }
  }

  @ParameterizedTest
  @CsvSource({"100, 1000", "1000, 1000", "1200, 2000", "5000000, 3000"})
  void waitEndsAfterAnFsyncFromItsStartAndAfterThreeMillisecondsAtMost(long sync, long limit) {
    appendAndSync(8, sync);
    assertThat(holds()).isTrue();
    commit(limit - 1); // does not renew the wait
    assertThat(holds()).isTrue();
    pass(1);
    assertThat(holds()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"20000, 100", "100, 1500", "100, 50000"})
  void slowLinksAndSlowArrivalsTurnItOffAndQuickCallersOnAgain(long commitTime, long returnTime) {
    assertThat(waitsIn(10_000, commitTime, returnTime)).isBetween(10, 25);
    waitsIn(1024, 100, 100);
    assertThat(waitsIn(100, 100, 100)).isEqualTo(100);
  }

  /** Independent callers can fill the small batch after a pause, but not the one after a wait. */
  @Test
  void hitsThatAlternateWithMissesTurnItOff() {
    int waits = 0;
    for (int i = 0; i < 10_000; i++) {
      waits += round(100, waits % 2 == 0 ? 100 : 1500) ? 1 : 0;
    }
    assertThat(waits).isLessThan(100);
  }

  @Test
  void rareMissesCostNoBatch() {
    for (int i = 0; i < 10; i++) {
      assertThat(waitsIn(20, 100, 100) + waitsIn(1, 100, 5000)).isEqualTo(21);
    }
  }

  @Test
  void endLetsTheBatchGo() {
    appendAndSync(8, 1000);
    assertThat(holds()).isTrue();
    gatherer.end();
    assertThat(holds()).isFalse();
  }
}
