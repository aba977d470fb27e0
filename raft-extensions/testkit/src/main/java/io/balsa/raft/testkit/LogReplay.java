package io.balsa.raft.testkit;

import static io.balsa.raft.StateMachine.NO_DIGEST;
import static io.balsa.raft.testkit.ContractRule.OLD_COMMANDS;
import static io.balsa.raft.testkit.ContractRule.OLD_DIGESTS;
import static io.balsa.raft.testkit.ContractRule.OLD_ROWS;
import static io.balsa.raft.testkit.ContractRule.OLD_SNAPSHOTS;
import static io.balsa.raft.testkit.ContractRule.OLD_STATES;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import io.balsa.raft.CommandContext;
import io.balsa.raft.StateMachine;
import io.balsa.raft.internal.support.ManagedState;
import io.balsa.raft.testkit.ContractReplica.Command;
import io.balsa.raft.testkit.ContractReplica.Entry;
import io.balsa.raft.testkit.ContractReplica.Response;
import io.balsa.raft.testkit.ContractReplica.Snapshot;
import io.balsa.raft.testkit.RecordedLog.Effect;
import io.balsa.raft.testkit.RecordedLog.Step;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * Runs one recorded log against the present code. One replica begins at the start of the log, and
 * another one joins at each snapshot.
 */
final class LogReplay<M extends StateMachine> {
  private static final int NEW_COMMANDS = 100;

  private final StateMachineContract<M> contract;
  private final StateMachineScope<M> scope;
  private final Path file;
  private final List<Run> runs = new ArrayList<>();

  LogReplay(StateMachineContract<M> contract, StateMachineScope<M> scope, Path file) {
    this.contract = contract;
    this.scope = scope;
    this.file = file;
  }

  void run(RecordedLog log) {
    List<Step> steps = log.steps();
    CommandContext end = steps.getLast().entry().context();
    if (end.version() > contract.version()) {
      throw new AssertionError(
          "%s has version %d, but version() is %d: a release must not lower its version"
              .formatted(file, end.version(), contract.version()));
    } else if (end.version() < contract.oldestVersion()) {
      throw new AssertionError(
          "%s has version %d, but oldestVersion() is %d: delete the file once no log, snapshot or backup has its version"
              .formatted(file, end.version(), contract.oldestVersion()));
    }
    boolean hasTables = scope.create() instanceof ManagedState;
    if (hasTables) { // their restore names a lost table or field, and a digest does not
      steps.stream().filter(this::hasSnapshot).forEach(this::restored);
    }
    if (isSupported(steps.get(0))) {
      runs.add(new Run(OLD_COMMANDS, "the start"));
    }
    for (Step step : steps) {
      runs.forEach(run -> run.expect(step.entry(), step.effect()));
      if (hasSnapshot(step)) {
        runs.add(restored(step));
        runs.forEach(run -> run.expectStateOf(runs.get(0), step.entry()));
      }
    }
    if (!hasTables && contract.state(runs.get(0).machine) == null) {
      throw new AssertionError("state() is null, so a replay would miss lost values: override it");
    }
    applyNewCommands(end);
  }

  private boolean hasSnapshot(Step step) {
    return step.snapshot() != null && isSupported(step);
  }

  private Run restored(Step step) {
    Run run = new Run(OLD_SNAPSHOTS, "its snapshot at index " + step.entry().context().index());
    run.restore(step);
    return run;
  }

  private boolean isSupported(Step step) {
    return step.entry().context().version() >= contract.oldestVersion();
  }

  /** A part of the state that an old snapshot lacks may matter only after the activation. */
  private void applyNewCommands(CommandContext end) {
    RandomGenerator random = new SplittableRandom(0);
    int version = contract.version();
    for (int i = 1; i <= NEW_COMMANDS; i++) {
      CommandContext context = ContractReplica.context(end.index() + i, end.logTime(), 0, version);
      Entry entry = new Command(context, contract.command(random, version));
      Effect effect = runs.get(0).apply(entry);
      runs.stream().skip(1).forEach(run -> run.expect(entry, effect));
      if (i == NEW_COMMANDS) {
        runs.forEach(run -> run.expectStateOf(runs.get(0), entry));
      }
    }
  }

  /** A replica, with the rule that a difference would break. */
  private final class Run {
    private final M machine = scope.create();
    private final ContractReplica<M> replica = new ContractReplica<>(machine);
    private final ContractRule rule;
    private final String origin;

    Run(ContractRule rule, String start) {
      this.rule = rule;
      origin = "%n  recording: %s, from %s".formatted(file, start);
    }

    void restore(Step step) {
      Snapshot old = requireNonNull(step.snapshot());
      Snapshot snapshot = new Snapshot(old.image(), Reencoder.timers(machine, old.timers()));
      long digest =
          rule.call(() -> replica.restore(snapshot).machine.digest(), "restore()%s", origin);
      expectDigest(rule, step.effect().digest(), digest, "restore()");
    }

    Effect apply(Entry entry) {
      return rule.call(() -> Effect.of(replica, entry), "%s%s", entry, origin);
    }

    void expect(Entry entry, Effect expected) {
      Effect actual = apply(entry);
      if (!expected.equals(actual)) {
        rule.check(
            Reencoder.responses(machine, expected.responses()),
            Reencoder.responses(machine, actual.responses()),
            "responses to %s%s%s",
            entry,
            origin,
            reasons(actual));
        rule.check(timers(expected), timers(actual), "timers after %s%s", entry, origin);
        ContractRule ofDigest = machine instanceof ManagedState ? OLD_ROWS : OLD_DIGESTS;
        expectDigest(
            rule == OLD_COMMANDS ? ofDigest : rule, expected.digest(), actual.digest(), entry);
      }
    }

    private static String reasons(Effect effect) {
      return effect.responses().stream()
          .filter(Response::isRejected)
          .map(rejection -> "%n  rejected: %s".formatted(new String(rejection.content(), UTF_8)))
          .collect(joining());
    }

    private String timers(Effect effect) {
      return "added "
          + Reencoder.timers(machine, effect.added())
          + ", removed "
          + Reencoder.timers(machine, effect.removed());
    }

    private void expectDigest(ContractRule broken, long expected, long actual, Object cause) {
      if (expected != NO_DIGEST && actual != NO_DIGEST) {
        broken.check(expected, actual, "digest() after %s%s", cause, origin);
      }
    }

    void expectStateOf(Run replayed, Entry entry) {
      OLD_STATES.check(
          rule.call(() -> contract.state(machine), "state() after %s%s", entry, origin),
          contract.state(replayed.machine),
          "restored (expected) and replayed state after %s%s",
          entry,
          origin);
    }
  }
}
