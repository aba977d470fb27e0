package io.balsa.raft.internal.environment;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LimitsTest {
  @Test
  void largestCommandOfClientsFitsIntoNodesWithOneGibibyte() {
    assertThat(Limits.forHeap(1 << 30).largeCommandBytes()).isEqualTo(Limits.MAX_COMMAND_BYTES);
    assertThat(Limits.forHeap(1L << 40).largeCommandBytes()).isEqualTo(Limits.MAX_COMMAND_BYTES);
  }

  @Test
  void snapshotChunksAreWorthRoundTrip() {
    assertThat(Limits.forHeap(1 << 30).snapshotChunkBytes()).isEqualTo(1 << 20);
    assertThat(Limits.forHeap(64).snapshotChunkBytes()).isEqualTo(64);
  }
}
