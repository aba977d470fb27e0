package io.balsa.raft.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.NotExecutedException;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.internal.protocol.ClientRequest;
import io.balsa.raft.internal.protocol.ClientResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client shares a connection that cannot take all requests. */
class DispatcherBackpressureTest extends DispatcherFixture {
  /** Otherwise expired requests would pile up in front of a slow connection. */
  @Test
  void cl07_doesNotSendOnCongestedConnection() {
    openSessionAndPropose();
    connector.capacity = 1;
    propose();
    read(TIMEOUT);
    assertThat(connector.sent).hasSize(1);
    advance(TIMEOUT);
    assertThat(results).hasSize(3);
    assertThat(results.get(0)).isInstanceOf(OutcomeUnknownException.class);
    assertThat(results.subList(1, 3))
        .allSatisfy(result ->
            assertThat((Throwable) result)
                .isInstanceOf(NotExecutedException.class)
                .hasMessageContaining("congested"));
  }

  @Test
  void cl07_namesTheOtherRequestsBehindWhichOneHasWaited() {
    openSessionAndPropose();
    for (int i = 0; i < 600; i++) {
      read(Duration.ofMinutes(5));
    }
    read(Duration.ofMillis(100));
    advance(Duration.ofMillis(100));
    assertThat(results).singleElement().asString().contains("behind many others");
  }

  @Test
  void cl07_requestsWithLongAndShortTimeoutsShareABusyConnection() {
    openSessionAndPropose();
    connector.capacity = 1;
    for (int i = 0; i < 10; i++) {
      read(Duration.ofMinutes(5));
    }
    for (int i = 0; i < 10; i++) {
      propose();
    }
    connector.capacity = 4;
    connector.sent.clear();
    connector.client.onWritable();
    assertThat(connector.sent)
        .filteredOn(s -> s.request() instanceof ClientRequest.Read)
        .hasSize(2);
  }

  @Test
  void cl07_sendsOldestOfCommandsAndReadsFirst() {
    openSessionAndPropose();
    connector.capacity = 1;
    propose();
    read(TIMEOUT);
    propose();
    List<Class<?>> sent = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      connector.sent.clear();
      connector.client.onWritable();
      assertThat(connector.sent).hasSize(1);
      sent.add(connector.sent.peek().request().getClass());
    }
    assertThat(sent)
        .containsExactly(
            ClientRequest.Propose.class, ClientRequest.Read.class, ClientRequest.Propose.class);
  }

  /** A node disconnects a client whose unread responses need too much memory. */
  @ParameterizedTest
  @ValueSource(ints = {1, 1 << 20})
  void windowDependsOnTheSizeOfTheResponses(int resultBytes) {
    read(TIMEOUT);
    connect("a");
    for (int i = 0; i < 1000; i++) {
      respond(new ClientResponse.Value(new byte[i == 999 ? resultBytes : 1], 1));
      read(TIMEOUT);
    }

    for (int i = 1; i < 2000; i++) {
      read(TIMEOUT);
    }

    assertThat(connector.sent).hasSize(Math.min(2000, PendingRequests.WINDOW_BYTES / resultBytes));
  }
}
