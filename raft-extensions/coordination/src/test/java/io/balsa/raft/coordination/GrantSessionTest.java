package io.balsa.raft.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.NotExecutedException;
import io.balsa.raft.Session;
import io.balsa.raft.coordination.CoordinationCommand.Change;
import io.balsa.raft.coordination.CoordinationCommand.Write;
import io.balsa.raft.internal.support.ApplicationFuture;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class GrantSessionTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final List<ApplicationFuture<byte[]>> sent = new ArrayList<>();

  /** Never runs a callback that waits. */
  private final ApplicationFuture.Callbacks slowCallbacks =
      new ApplicationFuture.Callbacks() {
        @Override
        public void execute(Runnable task) {}

        @Override
        public void executeFirst(Runnable task) {
          task.run();
        }
      };

  private final ClusterAccess cluster = new UnusedAccess();

  private static Session sessionOf(InvocationHandler calls) {
    Class<?>[] type = {Session.class};
    return (Session) Proxy.newProxyInstance(type[0].getClassLoader(), type, calls);
  }

  /** Returns a session with two more writes than it can send. */
  private GrantSession withWaitingWrites() {
    Session session =
        sessionOf(
            (proxy, method, arguments) -> {
              if (method.getName().equals("isOpen")) {
                return true;
              }
              ApplicationFuture<byte[]> result = new ApplicationFuture<>(slowCallbacks);
              return method.getName().equals("propose") && sent.add(result) ? result : null;
            });
    GrantSession grants = new GrantSession(new RequestSender(cluster, TIMEOUT), session, TIMEOUT);
    Change change = new Change("key", "value", MapTable.ABSENT, Lifetime.ofProcess());
    for (int i = 0; i < CommandQueue.LIMIT + 2; i++) {
      grants.execute(new Write("map", List.of(change)));
    }
    assertThat(sent).hasSize(CommandQueue.LIMIT);
    return grants;
  }

  private void complete(int command) {
    sent.get(command).complete(CoordinationResult.done(1).encode());
  }

  /** Otherwise, the writes could replace those of the next holder. */
  @Test
  void releaseFollowsEarlierWrites() {
    withWaitingWrites().release(new CoordinationCommand.Release("lock", 1, 0));
    assertThat(sent).hasSize(CommandQueue.LIMIT);
    IntStream.range(0, 3).forEach(this::complete);
    assertThat(sent).hasSize(CommandQueue.LIMIT + 3);
  }

  @Test
  void resultThatWaitsBehindCallbacksFreesItsPlaceOnce() {
    withWaitingWrites();
    sent.get(0).fail(new NotExecutedException("the command is sent again"));
    assertThat(sent).hasSize(CommandQueue.LIMIT);
    sent.get(1).succeed(CoordinationResult.done(1).encode());
    assertThat(sent).hasSize(CommandQueue.LIMIT + 1);
    complete(1);
    assertThat(sent).hasSize(CommandQueue.LIMIT + 1);
  }

  @Test
  void dropsAWaitingCommandWhoseCallerHasGivenUp() {
    GrantSession grants = withWaitingWrites();
    CompletableFuture<Void> caller = new CompletableFuture<>();
    grants.claim(new CoordinationCommand.Acquire("a", 1, true), new DependentFuture<>(), caller);
    caller.cancel(false);
    IntStream.range(0, CommandQueue.LIMIT + 2).forEach(this::complete);
    assertThat(sent).hasSize(CommandQueue.LIMIT + 2);
  }
}
