package io.balsa.raft.internal.link;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DownloadTurnsTest {
  @Test
  void fewGroupsDownloadAtOnceAndNoneStopsTheOthers() {
    DownloadTurns turns = new DownloadTurns();
    for (int i = 0; i < 100; i++) {
      assertThat(turns.tryBegin("small" + i, 100, 0)).isTrue();
    }
    assertThat(turns.tryBegin("large", DownloadTurns.LIMIT, 0)).isTrue();

    assertThat(turns.tryBegin("next", DownloadTurns.LIMIT, 0)).isFalse();
    turns.end("large");
    assertThat(turns.tryBegin("next", DownloadTurns.LIMIT, 0)).isTrue();
    assertThat(turns.tryBegin("last", 1, DownloadTurns.TURN_NANOS - 1)).isFalse();
    assertThat(turns.tryBegin("last", 1, DownloadTurns.TURN_NANOS)).isTrue();
  }
}
