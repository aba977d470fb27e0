package io.balsa.raft.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.NotExecutedException;
import io.balsa.raft.internal.protocol.ClientRequest;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client logs the problems that its callers may not report. */
class DispatcherWarningsTest extends DispatcherFixture {
  /** The caller of a watch gets no failure, so only the log can name the reason. */
  @Test
  void logsWhyRequestsFindNoLeader() {
    advance(Duration.ofHours(1));
    readWhen();
    for (int i = 0; i < 3; i++) {
      connector.client.onDisconnected("Too many open files");
    }
    advance(Duration.ofSeconds(1));
    assertThat(warnings).isEmpty();
    advance(Duration.ofSeconds(9));
    advance(Duration.ofSeconds(1));
    assertThat(warnings).singleElement().asString().contains("Too many open files");
  }

  /** Each request ends before the client has searched for 10 seconds. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void logsWhyARequestWithAShortTimeoutFindsNoLeader(boolean waits) {
    RaftClient impatient = client.withTimeout(Duration.ofMillis(100));
    add(waits ? impatient.readWhen("topic", new byte[1]) : impatient.read(new byte[1]));
    connector.client.onDisconnected("Too many open files");
    advance(Duration.ofMillis(100));
    advance(Duration.ofMillis(100));
    assertThat(warnings).singleElement().asString().contains("Too many open files");
  }

  /** No node sees these requests. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void logsThatTheClientRefusesRequests(boolean isCommand) {
    byte[] large = new byte[600_000];
    client.read(large);
    assertThat(isCommand ? client.propose(large) : client.read(large)).isCompletedExceptionally();
    advance(Duration.ofMillis(10));
    advance(Duration.ofMillis(10));
    assertThat(warnings).singleElement().asString().contains("overloaded", "bytesInFlight");
  }

  /** For example, an import with a long timeout fills the session. */
  @Test
  void logsThatACommandHasFoundNoRoomInItsSession() {
    openSessionAndPropose();
    for (int i = 0; i < ClientRequest.Propose.MAX_PENDING; i++) {
      propose();
    }
    add(client.withTimeout(Duration.ofMillis(100)).propose(new byte[1]));
    advance(Duration.ofMillis(100));
    advance(Duration.ofMillis(100));
    assertThat(results)
        .singleElement()
        .isInstanceOfSatisfying(
            NotExecutedException.class, refusal -> assertThat(refusal.isOverload()).isTrue());
    assertThat(warnings).singleElement().asString().contains("overloaded");
  }

  /** A lock repeats its requests without telling its caller. */
  @Test
  void logsThatARequestOfAConnectedClientTimesOut() {
    read(Duration.ofMillis(100));
    connect("a");
    add(client.withTimeout(Duration.ofMillis(200)).readWhen("topic", new byte[] {1}));
    for (int i = 0; i < 5; i++) {
      advance(Duration.ofMillis(100));
    }
    assertThat(results).hasSize(2);
    assertThat(warnings).singleElement().asString().contains("no response from node a");
  }
}
