package io.balsa.raft.internal.link;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DownloadLimiterTest {
  @Test
  void fewGroupsDownloadAtOnceAndNoneStopsTheOthers() {
    DownloadLimiter limiter = new DownloadLimiter();
    for (int i = 0; i < 100; i++) {
      assertThat(limiter.tryAcquire("small" + i, 100, 0)).isTrue();
    }
    assertThat(limiter.tryAcquire("large", DownloadLimiter.LIMIT, 0)).isTrue();

    assertThat(limiter.tryAcquire("next", DownloadLimiter.LIMIT, 0)).isFalse();
    limiter.release("large");
    assertThat(limiter.tryAcquire("next", DownloadLimiter.LIMIT, 0)).isTrue();
    assertThat(limiter.tryAcquire("last", 1, DownloadLimiter.PERMIT_NANOS - 1)).isFalse();
    assertThat(limiter.tryAcquire("last", 1, DownloadLimiter.PERMIT_NANOS)).isTrue();
  }
}
