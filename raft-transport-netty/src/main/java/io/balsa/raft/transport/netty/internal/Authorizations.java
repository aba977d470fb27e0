package io.balsa.raft.transport.netty.internal;

import io.balsa.raft.internal.support.BackgroundLogger;
import io.balsa.raft.internal.support.Interrupts;
import io.balsa.raft.internal.support.IsolatedFuture;
import io.balsa.raft.spi.Principal;
import io.balsa.raft.status.NodeStatus.Condition;
import io.balsa.raft.transport.netty.Authorizer.Action;
import io.balsa.raft.transport.netty.concurrent.BlockingCalls;
import io.balsa.raft.transport.netty.concurrent.DaemonThreads;
import io.balsa.raft.transport.netty.tls.AccessRules;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/**
 * Calls the authorizer on separate threads. Used on the loop's thread only.
 *
 * <ul>
 *   <li>Each decision is valid for {@link #VALIDITY} after its call, so a busy client costs one
 *       call per second for each action.
 *   <li>Equal questions share one call. A call that blocks delays only connections with the same
 *       principal, because each principal has only a share of the threads. After a time limit, the
 *       decision is no.
 * </ul>
 */
final class Authorizations {
  static final Duration VALIDITY = Duration.ofSeconds(1);

  /** The reason that a client gets. An exception or a timeout is a refusal, too. */
  static final String REFUSAL = "the Authorizer of the node refuses it or has failed; see its log";

  static final String LATE = "the Authorizer has not returned yet";

  static final Duration SLOW = Duration.ofSeconds(2);

  static final int MAX_THREADS = 64;
  private static final int THREADS_OF_PRINCIPAL = 8;

  /** Limits the waiting questions of a principal, and all decisions: clients choose the groups. */
  static final int MAX_QUESTIONS = 1 << 14;

  private static final CompletableFuture<Boolean> YES = IsolatedFuture.completedFuture(true);
  private static final BackgroundLogger LOG = new BackgroundLogger(Authorizations.class);

  private record Question(Principal principal, Action action, String group) {}

  /** The result of a call. */
  private static final class Permission extends IsolatedFuture<Boolean> {
    private long decidedAt;
    private volatile Thread caller;
    private Future<?> timer;

    /** Returns false if there is a result already. */
    boolean decide(boolean permitted) {
      if (!isDone()) {
        decidedAt = System.nanoTime();
      }
      timer.cancel(false);
      return complete(permitted);
    }

    boolean isObsolete() {
      return isDone() && System.nanoTime() - decidedAt >= VALIDITY.toNanos();
    }
  }

  private final Reactor reactor;
  private final AccessRules rules;
  private final Duration limit;
  private final BlockingCalls threads;
  private final Map<Question, Permission> decisions = new HashMap<>();
  private final Map<Principal, Calls> calls = new HashMap<>();
  private final BackgroundLogger log = LOG.limited("transport", System::nanoTime);

  Authorizations(Reactor reactor, AccessRules rules, Duration limit) {
    this.reactor = reactor;
    this.rules = rules;
    this.limit = limit;
    this.threads =
        new BlockingCalls(DaemonThreads.named("balsa-authorizer-" + reactor.name()), MAX_THREADS);
    if (rules.authenticates()) {
      reactor.repeat(this::removeObsolete, VALIDITY);
      reactor.whenEnded(this::close);
    }
  }

  private void removeObsolete() {
    decisions.values().removeIf(Permission::isObsolete);
    calls.values().removeIf(Calls::removeCancelled);
  }

  /** Returns the decision, in a future that completes on the loop's thread. */
  CompletableFuture<Boolean> permits(Principal principal, Action action, String group) {
    if (!rules.authenticates()) {
      return YES;
    }
    Question question = new Question(principal, action, group);
    Permission known = decisions.get(question);
    return known == null || known.isObsolete() ? ask(question) : known;
  }

  /** Returns whether a client may read or write. Otherwise, it learns nothing about the group. */
  CompletableFuture<Boolean> permitsClient(Principal principal, String group) {
    return permits(principal, Action.CLIENT_READ, group)
        .thenCompose(mayRead -> mayRead ? YES : permits(principal, Action.CLIENT_WRITE, group));
  }

  private CompletableFuture<Boolean> ask(Question q) {
    Permission decision = new Permission();
    FutureTask<Void> call =
        new FutureTask<>(
            () -> {
              decision.caller = Thread.currentThread();
              boolean permitted = call(q);
              reactor.execute(() -> decide(q, decision, permitted));
            },
            null);
    if (!calls.computeIfAbsent(q.principal, principal -> new Calls()).add(call)) {
      onLate();
      return IsolatedFuture.completedFuture(false);
    }
    decisions.put(q, decision);
    watch(q, decision, call, limit);
    return decision;
  }

  private void decide(Question q, Permission decision, boolean permitted) {
    if (decisions.size() > MAX_QUESTIONS) {
      decisions.remove(q, decision);
    }
    decision.decide(permitted);
  }

  private boolean call(Question q) {
    try {
      return rules.authorizer().permits(q.principal, q.action, q.group);
    } catch (Throwable e) { // a stranger chooses the input, and must not end the transport
      reactor.problems.report(
          Condition.AUTHORIZER, "the Authorizer threw an exception; see the log");
      log.error(
          "the Authorizer threw an exception, so the action {} of {} was refused",
          q.action,
          q.principal,
          e);
      return false;
    }
  }

  /** Reports a slow call again and again, and refuses when no time is left. */
  private void watch(Question q, Permission decision, Future<?> call, Duration left) {
    if (left.compareTo(SLOW) <= 0) {
      decision.timer = reactor.schedule(() -> refuse(q, decision, call), left);
    } else {
      decision.timer =
          reactor.schedule(
              () -> {
                onLate();
                watch(q, decision, call, left.minus(SLOW));
              },
              SLOW);
    }
  }

  private void refuse(Question q, Permission decision, Future<?> call) {
    if (decision.decide(false)) {
      // Other questions need the thread. No interrupt frees a thread that waits for a disk.
      Interrupts.send(decision.caller, () -> call.cancel(true));
      log.warn(
          "the Authorizer has not returned for {} ms, so the action {} of {} was refused",
          limit.toMillis(),
          q.action,
          q.principal);
    }
  }

  /** A decision was late for a handshake, or its call is slow. */
  void onLate() {
    String problem = "the Authorizer is slow, so this node delays or refuses clients or peers";
    reactor.problems.report(Condition.AUTHORIZER, problem);
    log.warn(problem);
  }

  private void close() {
    threads.shutdown();
    if (!threads.isTerminated()) {
      Interrupts.sendAsync(threads::shutdownNow);
    }
  }

  /** The calls for one principal. A client of many groups asks many questions at once. */
  private final class Calls implements Runnable {
    private final Queue<FutureTask<Void>> waiting = new ArrayDeque<>();
    private int running;

    /** Returns false if too many calls wait. */
    synchronized boolean add(FutureTask<Void> call) {
      if (waiting.size() >= MAX_QUESTIONS) {
        return false;
      }
      waiting.add(call);
      if (running < THREADS_OF_PRINCIPAL) {
        threads.execute(this);
        running++;
      }
      return true;
    }

    @Override
    public void run() {
      for (Runnable call = next(); call != null; call = next()) {
        Thread.interrupted(); // the previous call may have been cancelled
        call.run();
      }
    }

    private synchronized Runnable next() {
      Runnable call = threads.isShutdown() ? null : waiting.poll();
      running -= call == null ? 1 : 0;
      return call;
    }

    /** Returns whether no call is left. */
    synchronized boolean removeCancelled() {
      waiting.removeIf(Future::isCancelled);
      return running == 0;
    }
  }
}
