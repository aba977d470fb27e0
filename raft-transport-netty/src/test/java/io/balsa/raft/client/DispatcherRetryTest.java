package io.balsa.raft.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.NotExecutedException;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.internal.protocol.ClientRequest;
import io.balsa.raft.internal.protocol.ClientResponse;
import io.balsa.raft.internal.protocol.Failure;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A client retries requests, and reports whether a command may have been executed. */
class DispatcherRetryTest extends DispatcherFixture {
  @Test
  void cl01_commandKeepsSequenceOnAnotherNode() {
    openSessionAndPropose();
    ClientRequest first = connector.sent.remove().request();
    connector.client.onDisconnected("test");
    assertThat(connector.connects).hasSize(2);
    connect("b");
    ClientRequest.Propose again = (ClientRequest.Propose) connector.sent.peek().request();
    assertThat(again).usingRecursiveComparison().isEqualTo(first);
  }

  @Test
  void cl04_repeatsCommandThatWasNotExecuted() {
    openSessionAndPropose();
    respond(failed(Failure.NOT_EXECUTED));
    advanceAtLeader(Duration.ofSeconds(1));
    ClientResponse executed = new ClientResponse.Executed(3, new byte[0]);
    respond(executed);
    assertThat(results).hasSize(1).first().isInstanceOf(byte[].class);
  }

  @Test
  void cl04_unsentCommandIsNotExecuted() {
    propose();
    advance(TIMEOUT);
    assertThat(results).singleElement().isInstanceOf(NotExecutedException.class);
  }

  @Test
  void cl04_commandRefusedByEveryNodeIsNotExecuted() {
    openSessionAndPropose();
    respond(failed(Failure.BUSY));
    advanceAtLeader(Duration.ofSeconds(1));
    respond(failed(Failure.BUSY));
    advance(TIMEOUT);
    assertThat(results).singleElement().isInstanceOf(NotExecutedException.class);
  }

  @Test
  void cl04_outcomeIsUnknownWithoutResponse() {
    openSessionAndPropose();
    advance(TIMEOUT);
    assertThat(results).singleElement().isInstanceOf(OutcomeUnknownException.class);
  }

  @Test
  void cl04_outcomeIsUnknownAfterConnectionLoss() {
    openSessionAndPropose();
    connector.client.onDisconnected("test");
    advance(TIMEOUT);
    assertThat(results).singleElement().isInstanceOf(OutcomeUnknownException.class);
  }

  @Test
  void cl04_outcomeStaysUnknownWhenRetryIsRefused() {
    openSessionAndPropose();
    respond(failed(Failure.UNKNOWN));
    advanceAtLeader(Duration.ofSeconds(1));
    respond(failed(Failure.BUSY));
    advance(TIMEOUT);
    assertThat(results).singleElement().isInstanceOf(OutcomeUnknownException.class);
  }

  @Test
  void cl04_outcomeIsUnknownAfterErrorDuringTransmission() {
    openSessionAndPropose();
    respond(new ClientResponse.Executed(3, new byte[0]));
    results.clear();
    connector.hasMemory = false;
    propose();
    assertThat(errors).isEqualTo(1);
    connector.hasMemory = true;
    advance(TIMEOUT);
    assertThat(results).singleElement().isInstanceOf(OutcomeUnknownException.class);
  }

  @Test
  void cl06_matchesResponsesAndIgnoresDuplicates() {
    openSessionAndPropose();
    propose();
    Sent first = connector.sent.remove();
    Sent second = connector.sent.remove();
    connector.client.onResponse(second.id(), new ClientResponse.Executed(2, new byte[] {2}));
    connector.client.onResponse(first.id(), new ClientResponse.Executed(1, new byte[] {1}));
    connector.client.onResponse(first.id(), new ClientResponse.Executed(9, new byte[] {9}));
    assertThat(results).containsExactly(new byte[] {2}, new byte[] {1});
  }

  @Test
  void repeatsRequestsInFlightAtNextLeader() {
    openSessionAndPropose();
    propose();
    respond(new ClientResponse.NotLeader(status("a", "c")));
    assertThat(connector.last()).isEqualTo("c:1");
    connector.sent.clear();
    connect("c");
    assertThat(connector.sent)
        .extracting(message -> ((ClientRequest.Propose) message.request()).sequence())
        .containsExactly(1L, 2L);
  }

  @Test
  void retriesRequestThatWasNotExecuted() {
    openSessionAndPropose();
    respond(failed(Failure.NOT_EXECUTED));
    advanceAtLeader(Duration.ofSeconds(1));
    assertThat(connector.sent.peek().request()).isInstanceOf(ClientRequest.Propose.class);
  }

  /** For example, all nodes need a newer version of the service. */
  @Test
  void pausesWhileLeaderExecutesNothing() {
    RaftClient reader = client(true, "a:1");
    for (RaftClient each : List.of(client, reader)) {
      connector.sent.clear();
      add(each.read(new byte[1]));
      connect("a");
      respond(new ClientResponse.NotLeader(status("a", "a")));
      assertThat(connector.sent).as("repeated without a pause").isEmpty();
      advance(Duration.ofSeconds(1));
      thread.execute(thread.tick);
    }
    assertThat(connector.disconnects).isZero();
  }

  /** Reads that a lost connection returned to the queue must not count as sent. */
  @Test
  void sendsAllReadsAgainAfterEachFailover() {
    for (int i = 0; i < 100; i++) {
      read(Duration.ofDays(1));
    }
    for (int failover = 1; failover <= 10; failover++) {
      assertThat(connector.connects).as("after a short pause").hasSize(failover);
      connect(connector.last().substring(0, 1));
      assertThat(connector.sent).hasSize(100);
      connector.sent.clear();
      connector.client.onDisconnected("test");
      advance(Duration.ofMillis(10));
    }
  }

  @Test
  void commandWhoseResponseIsLostByAnErrorMayBeExecuted() {
    openSessionAndPropose();
    hasMemoryInThread = false;
    thread.execute(() -> respond(new ClientResponse.NotLeader(status("a", "b"))));
    hasMemoryInThread = true;
    advance(TIMEOUT);
    assertThat(results).singleElement().isInstanceOf(OutcomeUnknownException.class);
  }

  /** The first attempt may still be on its way to the log. */
  @Test
  void commandThatIsTooEarlyAfterALostAttemptHasAnUnknownOutcome() {
    openSessionAndPropose();
    connector.sent.clear();
    connector.client.onDisconnected("test");
    connect("b");
    now += TIMEOUT.toNanos();
    respond(new ClientResponse.TooEarly());
    assertThat(results).singleElement().isInstanceOf(OutcomeUnknownException.class);
  }

  @Test
  void repeatsACommandThatAFollowerDoesNotAnswer() {
    client(true, "a:1").propose(new byte[1]);
    connect("b");
    respond(new ClientResponse.Opened(7));
    connector.sent.clear();
    advance(Duration.ofSeconds(2));
    assertThat(connector.sent).anyMatch(sent -> sent.request() instanceof ClientRequest.Propose);
  }
}
