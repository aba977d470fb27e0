package io.balsa.raft.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.protocol.ClientRequest;
import io.balsa.raft.internal.protocol.ClientResponse;
import io.balsa.raft.internal.protocol.Failure;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** A client sends queries that wait for a result. */
class DispatcherWaitingQueryTest extends DispatcherFixture {
  /** Its deadline is late, so each new request would overtake it. A lock may depend on it. */
  @Test
  void waitingQueryIsSentAlthoughOtherRequestsFillTheConnection() {
    read(TIMEOUT);
    connect("a");
    for (int i = 0; i < 600; i++) {
      read(TIMEOUT);
    }
    connector.sent.clear();
    readWhen();
    assertThat(millisToWait()).isEqualTo(10_000);
  }

  /** Waiting queries have a limit of their own, and their callers may repeat them all the time. */
  @Test
  void refusedWaitingQueryDelaysNoOtherRequest() {
    readWhen();
    connect("a");
    respond(failed(Failure.BUSY));
    read(TIMEOUT);
    assertThat(connector.sent).hasSize(1);
  }

  /** The node would otherwise have no time for the query, and report a timeout. */
  @Test
  void waitingQueryIsRepeatedWithAtLeastASecond() {
    readWhen();
    connect("a");
    now += Duration.ofMinutes(1).minusMillis(2).toNanos();
    respond(new ClientResponse.Done());
    respond(status("a", "a"));
    assertThat(millisToWait()).isEqualTo(1000);
  }

  private long millisToWait() {
    ClientRequest.Read read = (ClientRequest.Read) connector.sent.remove().request();
    return ((ClientRequest.Awaited) read.consistency()).waitMillis();
  }

  @Test
  void asksAgainAtOnceWhileQueryHasNoResult() {
    readWhen();
    connect("a");
    for (int i = 0; i < 3; i++) {
      advance(Duration.ofMillis(1));
      respond(new ClientResponse.Done());
      assertThat(connector.sent).hasSize(1);
    }
    ClientRequest.Read last = (ClientRequest.Read) connector.sent.peek().request();
    ClientRequest.Awaited awaited = (ClientRequest.Awaited) last.consistency();
    assertThat(awaited.topic()).asString().isEqualTo("topic");
    assertThat(awaited.waitMillis()).isEqualTo(10_000);
    respond(new ClientResponse.Value(new byte[] {3}, 1));
    assertThat(results).containsExactly(new byte[] {3});
  }

  @Test
  void keepsLeaderWhileQueryWaitsUntilLeaderIsSilent() {
    readWhen();
    connect("a");
    connector.sent.remove();
    for (int i = 0; i < 40; i++) {
      advance(LeaderConnection.PROBE_INTERVAL);
      assertThat(connector.sent.peek().request())
          .isInstanceOf(ClientRequest.GetClusterStatus.class);
      respond(status("a", "a"));
    }
    assertThat(connector.disconnects).isZero();
    advance(LeaderConnection.PROBE_INTERVAL);
    advance(LeaderConnection.MAX_SILENCE);
    assertThat(connector.disconnects).isEqualTo(1);
  }

  @Test
  void awaitsTheResponseToAWaitingQueryOnASlowConnection() {
    readWhen();
    connect("a");
    Sent query = connector.sent.remove();
    for (int i = 0; i < 40; i++) {
      advance(Duration.ofSeconds(1));
      connector.client.onData();
    }
    respond(status("a", "a")); // to the probe of the first second
    connector.client.onResponse(query.id(), new ClientResponse.Value(new byte[] {3}, 1));
    assertThat(results).containsExactly(new byte[] {3});
    assertThat(warnings).isEmpty();
  }
}
