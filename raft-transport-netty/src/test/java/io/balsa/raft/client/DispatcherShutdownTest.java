package io.balsa.raft.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.ClosedException;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.internal.protocol.ClientRequest;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

/** A client is closed, or its thread ends. */
class DispatcherShutdownTest extends DispatcherFixture {
  /** For example, an OutOfMemoryError has ended the thread. */
  @Test
  void cl05_endsRequestsAfterEndOfThread() {
    openSessionAndPropose();
    hasEnded = true;
    assertThatThrownBy(thread.end::run).isInstanceOf(RejectedExecutionException.class);
    assertThat(results).singleElement().isInstanceOf(OutcomeUnknownException.class);
    propose();
    assertThat(results).last().isInstanceOf(ClosedException.class);
  }

  @Test
  void cl05_closeFailsAllRequestsAndClosesSession() {
    openSessionAndPropose();
    read(TIMEOUT);
    client.close();
    assertThat(connector.sent.getLast().request()).isInstanceOf(ClientRequest.CloseSession.class);
    propose();
    assertThat(results).hasSize(3);
    assertThat(results.get(0)).isInstanceOf(OutcomeUnknownException.class);
    assertThat(results.get(1)).isInstanceOf(ClosedException.class);
    assertThat(results.get(2)).isInstanceOf(ClosedException.class);
    assertThat(connector.disconnects).isEqualTo(1);
  }

  /** The thread still runs its last tasks, but has no timers. */
  @Test
  void failsAllReadsThatArriveWhileTheThreadEnds() {
    thread.execute(() -> {
      for (int i = 0; i < 3000; i++) {
        read(TIMEOUT);
      }
      thread.hasTimers = false;
    });
    thread.end.run();

    assertThat(results).hasSize(3000).allMatch(result -> result instanceof ClosedException);
  }
}
