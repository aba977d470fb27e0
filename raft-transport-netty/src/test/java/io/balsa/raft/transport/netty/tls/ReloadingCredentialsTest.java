package io.balsa.raft.transport.netty.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.spi.BackgroundLogger;
import io.balsa.raft.transport.netty.KeyDirectory;
import io.balsa.raft.transport.netty.certificates.Authority;
import java.io.IOException;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class ReloadingCredentialsTest {
  /** The node then refuses the certificates of all new clients. */
  @Test
  void warnsIfTheTimeOfDayWentBack() throws IOException {
    ReloadingCredentials credentials =
        new ReloadingCredentials(
            KeyDirectory.of(new Authority("a"), KeyDirectory.node("n1")).tls(),
            new BackgroundLogger(getClass()));
    assertThat(credentials.warning(Instant.now())).isEmpty();
    assertThat(credentials.warning(Instant.EPOCH)).contains("is not valid before", "time of day");
  }
}
