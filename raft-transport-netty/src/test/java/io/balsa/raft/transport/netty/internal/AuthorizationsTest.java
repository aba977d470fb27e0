package io.balsa.raft.transport.netty.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.spi.Principal;
import io.balsa.raft.status.NodeStatus.Condition;
import io.balsa.raft.status.NodeStatus.Problem;
import io.balsa.raft.transport.netty.Authorizer;
import io.balsa.raft.transport.netty.TestNode;
import io.balsa.raft.transport.netty.codec.TransportLimits;
import io.balsa.raft.transport.netty.tls.AccessRules;
import java.nio.channels.spi.AbstractInterruptibleChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class AuthorizationsTest {
  private final CountDownLatch released = new CountDownLatch(1);
  private final AtomicInteger calls = new AtomicInteger();
  private final Reactor reactor = new Reactor("test", TransportLimits.DEFAULT);

  private boolean awaitRelease() {
    try {
      released.await();
      return true;
    } catch (InterruptedException e) {
      return false;
    }
  }

  /** Asks until an earlier refusal, which is valid for a second, has expired. */
  private void awaitPermission(Authorizations authorizations) {
    TestNode.until(() -> ask(authorizations, reactor, "ann").orTimeout(2, TimeUnit.MINUTES).join());
  }

  private static boolean ask(Authorizations authorizations, Reactor reactor) throws Exception {
    return ask(authorizations, reactor, "ann").get(2, TimeUnit.MINUTES);
  }

  private static CompletableFuture<Boolean> ask(
      Authorizations authorizations, Reactor reactor, String client) {
    CompletableFuture<Boolean> decision = new CompletableFuture<>();
    reactor.execute(() ->
        authorizations
            .permits(new Principal.Client("cluster", client), Authorizer.Action.ADMIN, "group")
            .thenAccept(decision::complete));
    return decision;
  }

  private Authorizations with(Duration limit, Authorizer authorizer) {
    return new Authorizations(reactor, new AccessRules("cluster", authorizer), limit);
  }

  private Authorizations withBlockedFirstCall(Duration limit) {
    return with(limit, (who, action, group) -> calls.incrementAndGet() > 1 || awaitRelease());
  }

  /** Otherwise, the node would hardly read the connection of a client between slow calls. */
  @Test
  void decisionIsValidForASecondAfterItsCall() throws Exception {
    Authorizations authorizations = withBlockedFirstCall(Duration.ofHours(1));
    ask(authorizations, reactor, "ann");
    long releasedAt = System.nanoTime() + Authorizations.VALIDITY.toNanos() / 2;
    reactor.execute(
        () -> reactor.schedule(released::countDown, Authorizations.VALIDITY.dividedBy(2)));
    while (calls.get() < 2) {
      assertThat(ask(authorizations, reactor)).isTrue();
    }
    assertThat(Duration.ofNanos(System.nanoTime() - releasedAt))
        .isGreaterThanOrEqualTo(Authorizations.VALIDITY);
    reactor.close(Duration.ofSeconds(10));
  }

  /** For example, the authorizer asks a directory service that lost the request. */
  @Test
  void authorizerThatNeverReturnsIsCalledAgain() throws Exception {
    Authorizations authorizations = withBlockedFirstCall(Duration.ofMillis(50));
    assertThat(ask(authorizations, reactor)).isFalse();
    awaitPermission(authorizations);
    assertThat(calls).hasValueGreaterThan(1);
    released.countDown();
    reactor.close(Duration.ofSeconds(10));
  }

  private Authorizations blockedExceptForAnn(Duration limit) {
    return with(limit, (who, action, group) -> who.toString().contains("ann") || awaitRelease());
  }

  /** A client can name any number of groups. */
  @Test
  void limitsTheWaitingQuestionsOfAPrincipal() throws Exception {
    Authorizations authorizations = blockedExceptForAnn(Duration.ofHours(1));
    Principal bob = new Principal.Client("cluster", "bob");
    List<CompletableFuture<Boolean>> decisions = new ArrayList<>();
    reactor.call(
        () -> {
          for (int i = 0; i < Authorizations.MAX_QUESTIONS + 100; i++) {
            decisions.add(authorizations.permits(bob, Authorizer.Action.ADMIN, "group" + i));
          }
        },
        Duration.ofMinutes(2));
    assertThat(decisions.get(decisions.size() - 1)).isCompletedWithValue(false);
    assertThat(ask(authorizations, reactor)).isTrue();
    reactor.close(Duration.ofSeconds(10));
  }

  @Test
  void blockedClientOfManyGroupsDelaysNoOtherClient() throws Exception {
    Authorizations authorizations = blockedExceptForAnn(Duration.ofHours(1));
    Principal bob = new Principal.Client("cluster", "bob");
    List<CompletableFuture<Boolean>> blocked = new ArrayList<>();
    for (int i = 0; i <= Authorizations.MAX_THREADS; i++) {
      String group = "group" + i;
      reactor.execute(
          () -> blocked.add(authorizations.permits(bob, Authorizer.Action.ADMIN, group)));
    }
    assertThat(ask(authorizations, reactor)).isTrue();
    released.countDown();
    for (CompletableFuture<Boolean> decision : blocked) {
      assertThat(decision.get(2, TimeUnit.MINUTES)).isTrue();
    }
    reactor.close(Duration.ofSeconds(10));
  }

  /** Otherwise, a node could not connect to its peers after some calls that never return. */
  @Test
  void callsThatNeverReturnLeaveThreadsForOthers() throws Exception {
    Authorizations authorizations = blockedExceptForAnn(Duration.ofMillis(50));
    List<CompletableFuture<Boolean>> blocked = new ArrayList<>();
    for (int i = 0; i < Authorizations.MAX_THREADS; i++) {
      blocked.add(ask(authorizations, reactor, "client" + i));
    }
    for (CompletableFuture<Boolean> decision : blocked) {
      assertThat(decision.get(2, TimeUnit.MINUTES)).isFalse();
    }
    awaitPermission(authorizations);
    released.countDown();
    reactor.close(Duration.ofSeconds(10));
  }

  /** An interrupt of a thread that reads a file waits as long as the disk hangs. */
  @Test
  void callOnAHangingDiskBlocksNeitherTheEventLoopNorTheClose() throws Exception {
    CompletableFuture<Void> interrupted = new CompletableFuture<>();
    CompletableFuture<Void> repaired = new CompletableFuture<Void>().orTimeout(5, TimeUnit.MINUTES);
    CompletableFuture<Void> reading = new CompletableFuture<>();
    class File extends AbstractInterruptibleChannel {
      boolean read() {
        begin();
        reading.complete(null);
        while (!repaired.isDone()) {
          Thread.yield();
        }
        return true;
      }

      @Override
      protected void implCloseChannel() {
        interrupted.complete(null);
        repaired.join();
      }
    }
    Authorizations authorizations =
        with(Duration.ofMillis(50), (who, action, group) -> new File().read());
    reactor.execute(() -> {
      authorizations.permits(new Principal.Client("c", "bob"), Authorizer.Action.ADMIN, "g");
      reading.join(); // so the time limit finds the call in its read
    });
    interrupted.join();
    assertThat(reactor.call(() -> {}, Duration.ofMinutes(2))).isTrue();
    assertThat(reactor.close(Duration.ofMinutes(2))).isTrue();
    repaired.complete(null);
  }

  @Test
  void slowCallIsACondition() {
    Authorizations authorizations = withBlockedFirstCall(Duration.ofHours(1));
    ask(authorizations, reactor, "ann");
    CompletableFuture<List<Problem>> warning = new CompletableFuture<>();
    reactor.execute(() ->
        reactor.schedule(
            () -> warning.complete(reactor.problems.current()), Authorizations.SLOW.plusMillis(1)));
    warning.join();
    reactor.close(Duration.ofSeconds(10));
    assertThat(warning.join()).extracting(Problem::condition).containsExactly(Condition.AUTHORIZER);
  }
}
