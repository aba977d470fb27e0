package io.balsa.raft.transport.netty.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.transport.netty.LogLines;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ConnectionLogTest {
  private static final Duration SHORT = ConnectionLog.WARN_AFTER.minusNanos(1);

  private final LogLines lines = new LogLines();
  private long now = -5;
  private final ConnectionLog log =
      new ConnectionLog(lines.logger(), () -> now, "main/n1", "n3 at 10.0.0.3:7000");

  @Test
  void logsEachShortFailureOnceAsInfo() {
    log.failed("connection refused", Duration.ZERO);
    log.failed("connection refused", SHORT);
    assertThat(lines)
        .singleElement()
        .asString()
        .startsWith("info main/n1: ")
        .contains("n3 at 10.0.0.3:7000", "connection refused");
    log.failed("it is not ready yet", SHORT);
    assertThat(lines).hasSize(2).allMatch(line -> line.startsWith("info "));
  }

  /** A peer with two addresses may have a different error at each. */
  @Test
  void warnsOnceAboutEachLastingFailure() {
    log.failed("connection refused", SHORT);
    for (int i = 0; i < 10; i++) {
      log.failed("connection refused", ConnectionLog.WARN_AFTER);
      log.failed("another node is there", ConnectionLog.WARN_AFTER);
    }
    assertThat(lines).hasSize(3);
    assertThat(lines.get(1))
        .startsWith("warn main/n1: ")
        .contains("n3 at 10.0.0.3:7000", "60 s", "connection refused");
  }

  @Test
  void logsTheSameFailureAgainAfterAConnection() {
    log.failed("connection refused", ConnectionLog.WARN_AFTER);
    log.connected();
    log.failed("connection refused", ConnectionLog.WARN_AFTER);
    assertThat(lines).hasSize(3);
  }
}
