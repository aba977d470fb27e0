package io.balsa.raft.internal.clientsession;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.ClosedException;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.Session;
import io.balsa.raft.SessionLostException;
import io.balsa.raft.internal.protocol.ClientRequest;
import io.balsa.raft.internal.protocol.ClientResponse;
import io.balsa.raft.internal.support.Deadlines;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Futures swallow errors, so a session must not rely on a response to each request. */
class ClientSessionTest {
  private enum Fault {
    NONE,
    ERROR,
    LOST_RESPONSE,
    LATE_RESPONSE
  }

  private long now;
  private final List<Class<?>> requests = new ArrayList<>();
  private Thread closedBy;
  private Fault fault = Fault.NONE;
  private final Deadlines clock = new Deadlines(() -> now, Duration.ofSeconds(5));
  private final ClientSessions sessions =
      new ClientSessions(
          new ClientSessions.Access() {
            @Override
            public CompletableFuture<ClientResponse> execute(
                ClientRequest.SessionRequest request, long deadline) {
              return ClientSessionTest.this.execute(request, deadline);
            }

            @Override
            public void schedule(Runnable task) {
              task.run();
            }
          },
          clock,
          Runnable::run,
          new SplittableRandom(1),
          Duration.ofMinutes(1),
          new RequestLimits(1 << 20, 1 << 10, 1 << 10));

  private CompletableFuture<ClientResponse> execute(
      ClientRequest.SessionRequest request, long deadline) {
    requests.add(request.getClass());
    if (request instanceof ClientRequest.CloseSession) {
      closedBy = Thread.currentThread();
    }
    if (fault == Fault.ERROR) {
      throw new OutOfMemoryError("test");
    } else if (fault == Fault.LOST_RESPONSE) {
      return new CompletableFuture<>();
    } else if (fault == Fault.LATE_RESPONSE) {
      now += Duration.ofSeconds(4).toNanos();
    }
    return CompletableFuture.completedFuture(
        request instanceof ClientRequest.OpenSession
            ? new ClientResponse.Opened(7)
            : new ClientResponse.Executed(8, new byte[0]));
  }

  private CompletableFuture<byte[]> propose(Fault during) {
    fault = during;
    try {
      return sessions.propose(new byte[1], clock.timeout());
    } finally {
      fault = Fault.NONE;
    }
  }

  private void passDeadline() {
    for (int i = 0; i < 7; i++) {
      now += Duration.ofSeconds(1).toNanos();
      sessions.tick();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void idleImplicitSessionSendsNoKeepAliveAndOpensAgain(boolean hasTicks) {
    propose(Fault.NONE);
    assertThat(sessions.needsTicks()).isFalse();
    for (int second = 0; second < 30; second++) {
      now += Duration.ofSeconds(1).toNanos();
      if (hasTicks) {
        sessions.tick();
      }
    }
    assertThat(propose(Fault.NONE)).isCompleted();
    assertThat(requests)
        .containsExactly(
            ClientRequest.OpenSession.class,
            ClientRequest.Propose.class,
            ClientRequest.CloseSession.class,
            ClientRequest.OpenSession.class,
            ClientRequest.Propose.class);
  }

  /** The cluster recognizes a repeated command only in its own session. */
  @Test
  void pendingCommandKeepsItsSessionAlive() {
    propose(Fault.NONE);
    fault = Fault.LOST_RESPONSE;
    sessions.propose(new byte[1], Duration.ofHours(1));
    fault = Fault.NONE;
    requests.clear();
    now += Duration.ofSeconds(30).toNanos();
    sessions.tick();
    assertThat(requests).containsExactly(ClientRequest.KeepAlive.class);
    assertThat(sessions.needsTicks()).isTrue();
  }

  @Test
  void sendsTheNextCommandAfterAnError() {
    propose(Fault.NONE);
    assertThatThrownBy(() -> propose(Fault.ERROR)).isInstanceOf(OutOfMemoryError.class);
    assertThat(propose(Fault.NONE)).isCompleted();
  }

  /** For example, the event loop of the node is blocked, while a task has a lock. */
  @Test
  void sessionEndsWithoutTicks() {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    open().onEnd(() -> ended.complete(null));
    sessions.endUnconfirmed();
    assertThat(ended).isNotDone();
    now += Duration.ofMinutes(1).toNanos();
    sessions.endUnconfirmed();
    assertThat(ended).isDone();
  }

  /** The cluster may have prolonged the session long before its response arrives. */
  @Test
  void validityStartsWhenTheRequestIsSent() {
    fault = Fault.LATE_RESPONSE;
    long openedAt = now;
    assertValidityStartsAt(openedAt, open());

    Session busy = open();
    long proposedAt = now;
    busy.propose(new byte[1]);
    assertValidityStartsAt(proposedAt, busy);

    Session idle = open();
    now += Duration.ofSeconds(20).toNanos();
    long keptAliveAt = now;
    sessions.tick();
    assertValidityStartsAt(keptAliveAt, idle);
  }

  private Session open() {
    return sessions.open(Duration.ofMinutes(1), clock.deadline()).join();
  }

  private void assertValidityStartsAt(long start, Session session) {
    now = start + Duration.ofSeconds(40).toNanos() - 1; // two thirds of the timeout
    assertThat(session.isOpen()).isTrue();
    now++;
    assertThat(session.isOpen()).isFalse();
    session.close();
  }

  /** The first caller may close its node next, which would refuse the request of another thread. */
  @Test
  void firstCallerOfCloseEndsTheSessionInTheCluster() {
    Session session = open();
    session.onEnd(
        () -> CompletableFuture.runAsync(session::close, t -> new Thread(t).start()).join());
    session.close();
    assertThat(closedBy).isSameAs(Thread.currentThread());
  }

  /** Otherwise, all later requests of this process for locks would wait for this session. */
  @Test
  void callerGetsAResultAfterALostResponseToTheOpening() {
    fault = Fault.LOST_RESPONSE;
    CompletableFuture<Session> opened = sessions.open(Duration.ofMinutes(1), clock.deadline());
    sessions.tick();
    assertThat(opened).isNotDone();
    passDeadline();
    assertThat(opened).isCompletedExceptionally();
  }

  @Test
  void callerGetsAResultIfTheProcessEndsAfterALostResponseToTheOpening() {
    fault = Fault.LOST_RESPONSE;
    CompletableFuture<Session> before = sessions.open(Duration.ofMinutes(1), clock.deadline());
    sessions.close(new ClosedException("test", null));
    sessions.abandon();
    CompletableFuture<Session> after = sessions.open(Duration.ofMinutes(1), clock.deadline());
    assertThatThrownBy(() -> before.getNow(null)).hasCauseInstanceOf(ClosedException.class);
    assertThatThrownBy(() -> after.getNow(null)).hasCauseInstanceOf(ClosedException.class);
  }

  @Test
  void opensAgainAfterALostResponse() {
    CompletableFuture<byte[]> first = propose(Fault.LOST_RESPONSE);
    passDeadline();
    assertThat(first).isCompletedExceptionally();
    assertThat(propose(Fault.NONE)).isCompleted();
  }

  @Test
  void cl05_commandOfAnEndedSessionEndsAtItsDeadline() {
    propose(Fault.NONE);
    CompletableFuture<byte[]> lost = propose(Fault.LOST_RESPONSE);
    sessions.end(new SessionLostException("test"));
    passDeadline();
    assertThatThrownBy(() -> lost.getNow(null)).hasCauseInstanceOf(OutcomeUnknownException.class);
    assertThat(sessions.isEmpty()).isTrue();
  }

  @Test
  void cl05_commandEndsWithItsProcess() {
    propose(Fault.NONE);
    CompletableFuture<byte[]> lost = propose(Fault.LOST_RESPONSE);
    sessions.close(new ClosedException("test", null));
    sessions.abandon();
    assertThatThrownBy(() -> lost.getNow(null)).hasCauseInstanceOf(OutcomeUnknownException.class);
  }

  @Test
  void sessionThatHasEndedForItsOwnerEndsInTheCluster() {
    Session session = sessions.open(Duration.ofSeconds(9), clock.deadline()).join();
    fault = Fault.LOST_RESPONSE;
    passDeadline();
    assertThat(session.isOpen()).isFalse();
    fault = Fault.NONE;
    assertThat(requests).contains(ClientRequest.CloseSession.class);
    requests.clear();
    passDeadline();
    assertThat(session.propose(new byte[1]))
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withCauseInstanceOf(SessionLostException.class);
    assertThat(requests).isEmpty();
    assertThat(sessions.isEmpty()).isTrue();
  }

  @Test
  void sessionOutlastsAShortOutage() {
    Session session = sessions.open(Duration.ofSeconds(15), clock.deadline()).join();
    fault = Fault.LOST_RESPONSE;
    passDeadline();
    fault = Fault.NONE;
    passDeadline();
    passDeadline();
    assertThat(session.isOpen()).isTrue();
    assertThat(requests).doesNotContain(ClientRequest.CloseSession.class);
  }
}
