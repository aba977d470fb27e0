package io.balsa.raft.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Session;
import io.balsa.raft.SessionLostException;
import io.balsa.raft.internal.protocol.ClientRequest;
import io.balsa.raft.internal.protocol.ClientResponse;
import io.balsa.raft.internal.protocol.Failure;
import io.balsa.raft.internal.protocol.SessionKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client opens sessions, keeps them alive and closes them. */
class DispatcherSessionTest extends DispatcherFixture {
  private void proposeInExplicitSession() {
    CompletableFuture<Session> opened = client.openSession(Duration.ofMinutes(1));
    connect("a");
    respond(new ClientResponse.Opened(7));
    add(opened.join().propose(new byte[] {1}));
  }

  private void assertKeepAlive() {
    assertThat(connector.sent.peek().request())
        .isInstanceOfSatisfying(
            ClientRequest.KeepAlive.class,
            keepAlive -> {
              assertThat(keepAlive.session().id()).isEqualTo(7);
              assertThat(keepAlive.completedBelow()).isEqualTo(2);
            });
  }

  /** The keep-alives would otherwise keep the group from quiescing. */
  @Test
  void closesTheIdleImplicitSession() {
    openSessionAndPropose();
    respond(new ClientResponse.Executed(5, new byte[0]));
    assertThat(idleForSeconds(15)).noneMatch(ClientRequest.CloseSession.class::isInstance);
    assertThat(idleForSeconds(100))
        .noneMatch(ClientRequest.KeepAlive.class::isInstance)
        .anyMatch(ClientRequest.CloseSession.class::isInstance);

    assertThat(warnings).isEmpty();
  }

  @Test
  void keepsAnExplicitSessionAndItsConnection() {
    proposeInExplicitSession();
    respond(new ClientResponse.Executed(5, new byte[0]));
    assertThat(idleForSeconds(100)).noneMatch(ClientRequest.CloseSession.class::isInstance);
    assertThat(connector.disconnects).isZero();
  }

  /** Lets node a respond to all requests, and returns them. */
  private List<ClientRequest> idleForSeconds(int seconds) {
    List<ClientRequest> requests = new ArrayList<>();
    for (int i = 0; i < seconds; i++) {
      int connects = connector.connects.size();
      advance(Duration.ofSeconds(1));
      while (connector.connects.size() > connects++) {
        assertThat(Thread.interrupted()).as("the test has timed out").isFalse();
        connect("a");
      }
      while (!connector.sent.isEmpty()) {
        assertThat(Thread.interrupted()).as("the test has timed out").isFalse();
        ClientRequest next = connector.sent.peek().request();
        requests.add(next);
        respond(
            next instanceof ClientRequest.GetClusterStatus
                ? status("a", "a")
                : new ClientResponse.Done());
      }
    }
    return requests;
  }

  @Test
  void findsTheLeaderAndProposesInASession() {
    propose();
    assertThat(connector.connects).containsExactly("a:1");
    connect("b");
    assertThat(connector.connects).containsExactly("a:1", "b:1");
    connect("b");
    assertThat(connector.sent.peek().request())
        .isInstanceOfSatisfying(
            ClientRequest.OpenSession.class, r -> assertThat(r.timeoutMillis()).isEqualTo(60_000));
    respond(new ClientResponse.Opened(7));
    ClientRequest.Propose sent = (ClientRequest.Propose) connector.sent.peek().request();
    assertThat(sent.session().id()).isEqualTo(7);
    assertThat(sent.sequence()).isEqualTo(1);
    assertThat(sent.completedBelow()).isEqualTo(1);
    ClientResponse executed = new ClientResponse.Executed(3, new byte[0]);
    respond(executed);
    assertThat(results).hasSize(1).first().isInstanceOf(byte[].class);
    propose();
    assertThat(((ClientRequest.Propose) connector.sent.peek().request()).completedBelow())
        .isEqualTo(2);
  }

  @Test
  void se10_requestsContainTheSecretOfTheSession() {
    propose();
    connect("a");
    long secret = ((ClientRequest.OpenSession) connector.sent.peek().request()).secret();
    respond(new ClientResponse.Opened(7));
    ClientRequest.Propose command = (ClientRequest.Propose) connector.sent.peek().request();
    assertThat(command.session()).isEqualTo(new SessionKey(7, secret));
    respond(failed(Failure.SESSION_LOST));
    propose();
    ClientRequest.OpenSession next = (ClientRequest.OpenSession) connector.sent.peek().request();
    assertThat(next.secret()).isNotEqualTo(secret);
  }

  @Test
  void sendsKeepAlivesWhileIdle() {
    proposeInExplicitSession();
    respond(new ClientResponse.Executed(1, new byte[0]));
    advanceAtLeader(Duration.ofSeconds(19));
    assertThat(connector.sent).isEmpty();
    advanceAtLeader(Duration.ofSeconds(1));
    assertKeepAlive();
    respond(new ClientResponse.Done());
    connector.client.onDisconnected("test");
    advanceAtLeader(Duration.ofSeconds(10));
    assertThat(connector.connects).as("no request, and no keep-alive due").hasSize(1);
    advanceAtLeader(Duration.ofSeconds(10));
    assertThat(connector.connects).hasSize(2);
  }

  /** Otherwise, a client would connect for ever to each deleted group that it has used. */
  @Test
  void givesUpAnImplicitSessionThatItWouldNotUseAgain() {
    openSessionAndPropose();
    respond(new ClientResponse.Executed(1, new byte[0]));
    connector.client.onDisconnected("test");
    for (int i = 0; i < 30; i++) {
      advance(Duration.ofSeconds(10));
    }
    connector.connects.clear();

    for (int i = 0; i < 30; i++) {
      advance(Duration.ofSeconds(10));
    }

    assertThat(connector.connects).isEmpty();
  }

  /** The periodic tick is enough for keep-alives, also if the cluster is down for days. */
  @Test
  void waitingKeepAliveNeedsNoFurtherTicks() {
    proposeInExplicitSession();
    respond(new ClientResponse.Executed(1, new byte[0]));
    connector.client.onDisconnected("test");
    advance(Duration.ofSeconds(20));
    assertThat(connector.connects).as("a keep-alive waits").hasSize(2);
    Runnable last = thread.nextTick;
    thread.nextTick = null;
    last.run();
    assertThat(thread.nextTick).isNull();
    propose();
    assertThat(thread.nextTick).isNotNull();
  }

  /** Otherwise, its locks would stay until the end of the session timeout. */
  @Test
  void repeatsRefusedRequestToCloseSession() {
    CompletableFuture<Session> opened = client.openSession(Duration.ofSeconds(60));
    connect("a");
    respond(new ClientResponse.Opened(7));
    opened.join().close();
    respond(failed(Failure.BUSY));
    assertThat(connector.sent).as("repeated without a pause").isEmpty();
    advanceAtLeader(Duration.ofSeconds(1));
    assertThat(connector.sent.peek().request()).isInstanceOf(ClientRequest.CloseSession.class);
    respond(new ClientResponse.Done());
    advanceAtLeader(Duration.ofSeconds(1));
    assertThat(connector.sent).isEmpty();
  }

  /** A session survives a short time in which the cluster is overloaded or unreachable. */
  @Test
  void retriesFailedKeepAlive() {
    client.openSession(Duration.ofMinutes(1)).thenAccept(own -> own.propose(new byte[] {1}));
    connect("a");
    respond(new ClientResponse.Opened(7));
    respond(new ClientResponse.Executed(1, new byte[0]));
    advanceAtLeader(Duration.ofSeconds(20));
    assertKeepAlive();
    respond(failed(Failure.BUSY));
    assertThat(connector.sent).as("retried at once").isEmpty();
    advanceAtLeader(Duration.ofSeconds(7));
    connector.sent.clear();
    connector.client.onDisconnected("test");
    advanceAtLeader(Duration.ofSeconds(7));
    connect(connector.last().substring(0, 1));
    assertKeepAlive();
    while (!connector.sent.isEmpty()) {
      assertThat(Thread.interrupted()).as("the test has timed out").isFalse();
      respond(new ClientResponse.Done());
    }
    advanceAtLeader(Duration.ofSeconds(13));
    assertThat(connector.sent).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void closesSessionThatItsCallerDidNotReceive(boolean opensBeforeNextTick) {
    CompletableFuture<Session> opened = client.openSession(Duration.ofMinutes(1));
    connect("a");
    if (opensBeforeNextTick) {
      opened.cancel(false);
    } else {
      opened.complete(null); // as completeOnTimeout does
      advance(Duration.ofMillis(10));
    }
    respond(new ClientResponse.Opened(7));
    assertThat(idleForSeconds(100))
        .noneMatch(ClientRequest.KeepAlive.class::isInstance)
        .anyMatch(ClientRequest.CloseSession.class::isInstance);
  }

  /** A state machine that blocks delays all responses, but not the renewal in the log. */
  @Test
  void repeatsUnansweredKeepAlive() {
    proposeInExplicitSession();
    respond(new ClientResponse.Executed(1, new byte[0]));
    advanceAtLeader(Duration.ofSeconds(20));
    assertThat(connector.sent.remove().request()).isInstanceOf(ClientRequest.KeepAlive.class);
    advanceAtLeader(Duration.ofSeconds(6));
    assertThat(connector.sent)
        .noneMatch(message -> message.request() instanceof ClientRequest.KeepAlive);
    advanceAtLeader(Duration.ofSeconds(1));
    assertThat(connector.sent)
        .anyMatch(message -> message.request() instanceof ClientRequest.KeepAlive);
  }

  /** As with a distant cluster and a short session timeout. */
  @Test
  void acceptsLateKeepAliveResponse() {
    openSessionAndPropose();
    respond(new ClientResponse.Executed(1, new byte[0]));
    advanceAtLeader(Duration.ofSeconds(20));
    long first = connector.sent.remove().id();
    advanceAtLeader(Duration.ofSeconds(7));
    connector.sent.clear();
    connector.client.onResponse(first, new ClientResponse.Done());
    advanceAtLeader(Duration.ofSeconds(7));
    assertThat(connector.sent)
        .noneMatch(message -> message.request() instanceof ClientRequest.KeepAlive);
  }

  @Test
  void sendsKeepAliveDuringBackoff() {
    openSessionAndPropose();
    respond(new ClientResponse.Executed(1, new byte[0]));
    advance(Duration.ofSeconds(20).minusNanos(1));
    propose();
    respond(status("a", "a"));
    respond(failed(Failure.NOT_EXECUTED));
    advance(Duration.ofNanos(1));
    assertThat(connector.sent.peek().request()).isInstanceOf(ClientRequest.KeepAlive.class);
  }

  @Test
  void cl12_nextCommandReplacesLostSession() {
    openSessionAndPropose();
    propose();
    respond(failed(Failure.SESSION_LOST));
    respond(failed(Failure.SESSION_LOST));
    assertThat(results).hasSize(2).allMatch(r -> r instanceof SessionLostException);
    propose();
    respond(new ClientResponse.Opened(8));
    ClientRequest.Propose first = (ClientRequest.Propose) connector.sent.peek().request();
    assertThat(first.session().id()).isEqualTo(8);
    assertThat(first.sequence()).isEqualTo(1);
  }
}
