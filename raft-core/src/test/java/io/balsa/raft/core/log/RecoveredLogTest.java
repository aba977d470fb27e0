package io.balsa.raft.core.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.model.LogPosition;
import java.util.List;
import org.junit.jupiter.api.Test;

class RecoveredLogTest {
  private static LogPosition at(long term, long index) {
    return new LogPosition(term, index);
  }

  /** A restarted node treats its log as committed up to an applied position that it contains. */
  @Test
  void containsOnlyItsOwnAndCompactedPositions() {
    RecoveredLog log =
        new RecoveredLog(
            new HardState(4, null), at(2, 3), List.of(at(2, 4), at(4, 5)), 6, List.of(), 3);

    assertThat(List.of(at(1, 2), at(2, 3), at(2, 4), at(4, 5), at(4, 6))).allMatch(log::contains);
    assertThat(List.of(at(1, 3), at(4, 4), at(2, 5), at(5, 6), at(4, 7))).noneMatch(log::contains);
  }
}
