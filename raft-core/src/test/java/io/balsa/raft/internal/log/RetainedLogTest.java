package io.balsa.raft.internal.log;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RetainedLogTest {

  @Test
  void keepsTheEntriesFromTheLastSnapshotThatIsFarEnoughBack() {
    RetainedLog log = new RetainedLog(0);
    assertThat(log.add(10, 100, 250)).isNotPositive();
    assertThat(log.add(1000, 100, 250)).isNotPositive();
    assertThat(log.add(1001, 100, 250)).isZero();
    assertThat(log.add(1002, 100, 250)).isEqualTo(10);
    assertThat(log.add(1003, 100, 0)).isEqualTo(1003);
  }

  @Test
  void estimatesTheEntriesFromBeforeTheStart() {
    assertThat(new RetainedLog(5000).add(5010, 1000, 100_000)).isEqualTo(4010);
  }
}
