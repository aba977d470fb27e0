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
  private byte[] lastCommand = {};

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

  private GrantSession withWaitingWrites() {
    Change change = new Change("key", "value", MapTable.ABSENT, Lifetime.ofProcess());
    return withWaiting(new Write("map", List.of(change)));
  }

  /** Returns a session with two more commands than it can send. */
  private GrantSession withWaiting(CoordinationCommand command) {
    Session session =
        sessionOf((proxy, method, arguments) -> {
          if (method.getName().equals("isOpen")) {
            return true;
          }
          ApplicationFuture<byte[]> result = new ApplicationFuture<>(slowCallbacks);
          if (!method.getName().equals("propose")) {
            return null;
          }
          lastCommand = (byte[]) arguments[0];
          sent.add(result);
          return result;
        });
    GrantSession grants = new GrantSession(new RequestSender(cluster, TIMEOUT), session, TIMEOUT);
    for (int i = 0; i < CommandQueue.LIMIT + 2; i++) {
      grants.execute(command);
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
    CoordinationCommand.Release release = new CoordinationCommand.Release("lock", 1, 0);
    withWaitingWrites().release(release);
    assertThat(sent).hasSize(CommandQueue.LIMIT);
    IntStream.range(0, 3).forEach(this::complete);
    assertThat(sent).hasSize(CommandQueue.LIMIT + 3);
    assertThat(lastCommand).isEqualTo(bytesOf(release));
  }

  @Test
  void releaseAndWithdrawalOvertakeClaims() {
    GrantSession grants = withWaiting(new CoordinationCommand.Acquire("popular", 1, true));
    CoordinationCommand.Release release = new CoordinationCommand.Release("lock", 1, 0);
    CoordinationCommand withdrawal = new CoordinationCommand.Withdraw("lock", 2);
    grants.release(release);
    grants.execute(withdrawal);
    complete(0);
    assertThat(lastCommand).isEqualTo(bytesOf(release));
    complete(1);
    assertThat(lastCommand).isEqualTo(bytesOf(withdrawal));
  }

  private static byte[] bytesOf(CoordinationCommand command) {
    List<byte[]> encoded = new ArrayList<>();
    command.send(bytes -> {
      encoded.add(bytes);
      return new CompletableFuture<>();
    });
    return encoded.get(0);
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
