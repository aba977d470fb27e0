package io.balsa.raft.transport.netty.internal;

import io.balsa.raft.spi.BackgroundLogger;
import io.balsa.raft.transport.netty.Authorizer.Action;
import io.balsa.raft.transport.netty.Principal;
import io.balsa.raft.transport.netty.concurrent.BlockingCalls;
import io.balsa.raft.transport.netty.concurrent.DaemonThreads;
import io.balsa.raft.transport.netty.tls.Security;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Calls the authorizer on separate threads. Used on the loop's thread only, except {@link
 * #warning}.
 *
 * <ul>
 *   <li>Each decision is valid for {@link #VALIDITY} at most, so a busy client costs one call per
 *       second.
 *   <li>Equal questions share one call. A call that blocks delays only connections with the same
 *       principal. After a time limit, the answer is no, and the next question gets another call.
 * </ul>
 */
final class Authorizations {
  static final Duration VALIDITY = Duration.ofSeconds(1);
  private static final Duration SLOW = Duration.ofSeconds(2);
  static final int MAX_THREADS = 64;
  private static final BackgroundLogger LOG = new BackgroundLogger(Authorizations.class);

  private record Question(Principal principal, Action action, String group) {}

  private final Reactor reactor;
  private final Security security;
  private final Duration limit;
  private final BlockingCalls threads;
  private final Map<Question, CompletableFuture<Boolean>> decisions = new HashMap<>();
  private final AtomicInteger slowCalls = new AtomicInteger();

  Authorizations(Reactor reactor, Security security, Duration limit, String threadName) {
    this.reactor = reactor;
    this.security = security;
    this.limit = limit;
    this.threads = new BlockingCalls(DaemonThreads.named(threadName), MAX_THREADS);
    if (security.isTls()) {
      reactor.repeat(() -> decisions.values().removeIf(CompletableFuture::isDone), VALIDITY);
    }
  }

  /** Starts a thread in advance, because a later start may fail. */
  void start() {
    if (security.isTls()) {
      threads.start();
    }
  }

  /** Returns the decision, in a future that completes on the loop's thread. */
  CompletableFuture<Boolean> permits(Principal principal, Action action, String group) {
    if (!security.isTls()) {
      return CompletableFuture.completedFuture(security.permits(principal, action, group));
    }
    return decisions.computeIfAbsent(new Question(principal, action, group), this::ask);
  }

  private CompletableFuture<Boolean> ask(Question q) {
    CompletableFuture<Boolean> decision = new CompletableFuture<>();
    Future<?> call =
        threads.submit(
            () -> {
              boolean permitted = security.permits(q.principal, q.action, q.group);
              reactor.execute(() -> decision.complete(permitted));
            });
    reactor.schedule(() -> refuse(q, decision, call), limit);
    reactor.schedule(() -> countIfSlow(decision), SLOW);
    return decision;
  }

  private void countIfSlow(CompletableFuture<Boolean> decision) {
    if (!decision.isDone()) {
      decision.thenRun(slowCalls::decrementAndGet);
      slowCalls.incrementAndGet();
    }
  }

  private void refuse(Question q, CompletableFuture<Boolean> decision, Future<?> call) {
    if (decision.complete(false)) {
      call.cancel(true); // the thread is needed for other questions
      LOG.error(
          "the Authorizer has not returned for {} ms, so the action {} of {} was refused",
          limit.toMillis(),
          q.action,
          q.principal);
    }
  }

  /** Returns a warning while a call is slow, or an empty string. */
  String warning() {
    return slowCalls.get() > 0
        ? "the Authorizer has not returned for 2 s, so this node refuses some clients or peers"
        : "";
  }

  void close() {
    threads.shutdownNow();
  }
}
