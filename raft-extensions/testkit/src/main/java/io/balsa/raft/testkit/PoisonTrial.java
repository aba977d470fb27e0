package io.balsa.raft.testkit;

import static io.balsa.raft.testkit.ContractRule.POISON;

import io.balsa.raft.CommandContext;
import io.balsa.raft.StateMachine;
import io.balsa.raft.UnknownCommandException;
import io.balsa.raft.testkit.ContractReplica.Command;
import io.balsa.raft.testkit.ContractReplica.DueTimers;
import io.balsa.raft.testkit.ContractReplica.EndOfSession;
import io.balsa.raft.testkit.ContractReplica.Entry;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;

/** Runs one variant of a command, and the later calls of a node that could fail because of it. */
final class PoisonTrial<M extends StateMachine> {
  private static final Duration CALL_LIMIT = Duration.ofSeconds(10);
  private static final Duration TIMER_PAUSE = Duration.ofDays(400);
  private static final int TIMER_ROUNDS = 3;

  private interface Calls {
    void run() throws Exception;
  }

  private record Step(Object name, long startNanos) {}

  private final StateMachineContract<M> contract;
  private final StateMachineScope<M> scope;
  private volatile Step step = new Step("the constructor or the codec", System.nanoTime());

  PoisonTrial(StateMachineContract<M> contract) {
    this.contract = contract;
    scope = new StateMachineScope<>(contract);
  }

  void runValid(List<Entry> log) throws InterruptedException {
    watch("the unchanged commands of command(random)", () -> new Replica().finish(log));
  }

  /** Runs a variant in place of the command at a position. */
  void runVariant(String name, Callable<Optional<byte[]>> variant, List<Entry> log, int position)
      throws InterruptedException {
    watch(
        name,
        () -> {
          Optional<byte[]> bytes = variant.call();
          if (bytes.isPresent()) {
            run(bytes.get(), log, position);
          }
        });
  }

  private void run(byte[] variant, List<Entry> log, int position) throws IOException {
    Command valid = (Command) log.get(position);
    Replica replica = new Replica();
    log.subList(0, position).forEach(replica::apply);
    replica.state.checkRejections(contract::state);
    replica.apply(new Command(valid.context(), variant));
    // Each later call may remove the value, so copies make these calls first.
    replica.restoredCopy().fireTimers();
    replica.restoredCopy().endSessions();
    List<Entry> rest = log.subList(position + 1, log.size());
    rest.stream().filter(entry -> !(entry instanceof EndOfSession)).forEach(replica::apply);
    for (byte[] again : List.of(variant, valid.command())) { // the same key, so a sum may overflow
      replica.apply(new Command(replica.next(Duration.ZERO, valid.context().session()), again));
    }
    replica.finish(List.of());
  }

  /** Makes the calls on a daemon thread, because an endless loop cannot be stopped. */
  private void watch(String input, Calls calls) throws InterruptedException {
    FutureTask<Boolean> task = new FutureTask<>(() -> runAndClose(calls));
    Thread thread = Thread.ofPlatform().daemon().name("balsa-contract").start(task);
    try {
      while (!task.isDone()) {
        if (System.nanoTime() - step.startNanos > CALL_LIMIT.toNanos()) {
          Exception stuck = new TimeoutException("the call has not returned after " + CALL_LIMIT);
          stuck.setStackTrace(thread.getStackTrace());
          throw POISON.failure(input, step.name, stuck);
        }
        thread.join(100);
      }
      task.get();
    } catch (ExecutionException e) {
      throw POISON.failure(input, step.name, Objects.requireNonNull(e.getCause()));
    } finally {
      task.cancel(true);
    }
  }

  private boolean runAndClose(Calls calls) throws Exception {
    try (scope) {
      calls.run();
    } catch (UnknownCommandException permitted) {
      // A node applies nothing more, so the trial ends here.
    }
    return true;
  }

  private void begin(Object name) {
    step = new Step(name, System.nanoTime());
  }

  /** A replica that knows the end of its log and its open sessions, so it can continue the log. */
  private final class Replica {
    final ContractReplica<M> state = scope.replica(List.of());
    final Set<Long> sessions = new TreeSet<>();
    CommandContext last = CommandContext.of(1);

    void apply(Entry entry) {
      begin(entry);
      last = entry.context();
      if (entry instanceof EndOfSession end) {
        sessions.remove(end.session());
      } else if (last.session() != 0) {
        sessions.add(last.session());
      }
      state.apply(entry);
    }

    CommandContext next(Duration pause, long session) {
      return ContractReplica.context(
          last.index() + 1, last.logTime().plus(pause), session, last.version());
    }

    void fireTimers() {
      for (int round = 0; round < TIMER_ROUNDS; round++) {
        apply(new DueTimers(next(TIMER_PAUSE, 0)));
      }
    }

    void endSessions() {
      List.copyOf(sessions).forEach(id -> apply(new EndOfSession(next(Duration.ZERO, 0), id)));
    }

    void finish(List<Entry> log) throws IOException {
      state.checkRejections(contract::state);
      log.forEach(this::apply);
      fireTimers();
      endSessions();
      restoredCopy();
    }

    Replica restoredCopy() throws IOException {
      begin("digest()");
      state.machine.digest();
      begin("snapshot()");
      ContractReplica.Snapshot snapshot = state.capture().write();
      begin("restore()");
      Replica copy = new Replica();
      copy.state.restore(snapshot).checkRejections(contract::state);
      copy.sessions.addAll(sessions);
      copy.last = last;
      begin("state() or digest() after restore()");
      contract.assertSameState(
          ContractRule.SNAPSHOT, "after restore()", state.machine, copy.state.machine);
      return copy;
    }
  }
}
