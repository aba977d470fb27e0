package io.balsa.raft.internal.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.protocol.Packet.HostedGroup;
import io.balsa.raft.internal.protocol.Packet.Standing;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** The unit of time is the election timeout. */
@NullMarked
class RemovalReportsTest {
  private static final UUID ID = new UUID(0, 1);

  private final RemovalReports reports = new RemovalReports(1);
  private long now;

  private long report(int times, boolean isReady) {
    for (int i = 0; i < times; i++) {
      reports.onAnnounced(
          new HostedGroup("g", ID, ID, true, ID, Standing.REMOVED, 7, isReady), now++);
    }
    return reports.confirmedIndex(now);
  }

  @Test
  void believesASenderThatStaysReady() {
    assertThat(report(5, true)).isZero();
    assertThat(report(1, true)).isEqualTo(7);
  }

  /** A sender of an earlier release looks the same. */
  @Test
  void startsOverWhenTheSenderIsNotReady() {
    report(5, true);
    assertThat(report(20, false)).isZero();
    assertThat(report(5, true)).isZero();
  }

  @Test
  void startsOverAfterAPause() {
    report(6, true);
    now += 10;
    assertThat(reports.confirmedIndex(now)).isZero();
    assertThat(report(5, true)).isZero();
  }
}
