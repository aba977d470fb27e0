package io.balsa.raft.testkit;

import static io.balsa.raft.StateMachine.IN_MEMORY;
import static io.balsa.raft.testkit.ContractRule.APPLIED_INDEX;
import static io.balsa.raft.testkit.ContractRule.BATCHES;
import static io.balsa.raft.testkit.ContractRule.DURABLE_INDEX;
import static io.balsa.raft.testkit.ContractRule.FROZEN_SNAPSHOT;
import static io.balsa.raft.testkit.ContractRule.POISON;
import static io.balsa.raft.testkit.ContractRule.REPORTED_INDEX;
import static io.balsa.raft.testkit.ContractRule.RESTORE_WITH_OPEN_SNAPSHOT;
import static io.balsa.raft.testkit.ContractRule.SNAPSHOT_ACROSS_RESTORE;

import io.balsa.raft.StateMachine;
import io.balsa.raft.UnknownCommandException;
import io.balsa.raft.testkit.ContractReplica.Capture;
import io.balsa.raft.testkit.ContractReplica.Command;
import io.balsa.raft.testkit.ContractReplica.DueTimers;
import io.balsa.raft.testkit.ContractReplica.Entry;
import io.balsa.raft.testkit.ContractReplica.Snapshot;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The tests of {@link StateMachineContract} for state machines with on-disk state. */
final class OnDiskChecks<M extends StateMachine> {
  private static final int ENTRIES_PER_BATCH = 5;
  private static final int COMMANDS_PER_CORRUPTION = 4;

  private static final String MISSING_OVERRIDE =
      """
      appliedIndex() reports on-disk state, so the contract must open that state again. Add this method to your test, with your own class and constructor:

        @Override
        protected %1$s reopen(%1$s closed) throws Exception {
          return new %1$s(closed.directory());
        }
      """;

  private final StateMachineContract<M> contract;
  private final RandomGenerator random = new SplittableRandom(0);

  OnDiskChecks(StateMachineContract<M> contract) {
    this.contract = contract;
  }

  void checkAppliedIndex() throws IOException {
    if (!isOnDisk()) {
      return;
    }
    try (var scope = new StateMachineScope<>(contract)) {
      ContractReplica<M> source = scope.replica(List.of());
      APPLIED_INDEX.check(0L, source.machine.appliedIndex(), "index of a new state machine");
      List<Entry> log = log(contract.oldestVersion());
      for (Entry entry : log) {
        source.apply(entry);
        APPLIED_INDEX.check(
            entry.context().index(), source.machine.appliedIndex(), "index after %s", entry);
      }
      Snapshot snapshot = source.capture().write();
      for (int cut : new int[] {0, log.size() / 2}) {
        M restored = scope.replica(log.subList(0, cut)).restore(snapshot).machine;
        APPLIED_INDEX.check(
            source.machine.appliedIndex(), restored.appliedIndex(), "index after restore()");
      }
    }
  }

  /** Each check relies on the ones before it, so that a failure names the rule that is broken. */
  void checkRestarts() {
    if (!isOnDisk()) {
      checkKeepsNothing();
      return;
    }
    checkReadsItsIndex();
    List<List<Entry>> logs =
        List.of(log(contract.oldestVersion()), withInvalidCommands(log(contract.version())));
    logs.forEach(this::checkBatches);
    for (RestartTrial.Moment moment : RestartTrial.Moment.values()) {
      for (List<Entry> log : logs) {
        try (var scope = new StateMachineScope<>(contract)) {
          new RestartTrial<>(contract, scope, log, random, moment).run();
        }
      }
    }
  }

  /** A node applies its log again to a state machine without an index, so that must start anew. */
  private void checkKeepsNothing() {
    try (var scope = new StateMachineScope<>(contract)) {
      List<Entry> log = log(contract.version());
      M used = scope.replica(log).machine;
      M reopened = REPORTED_INDEX.call(() -> scope.restart(used), "reopen()");
      if (reopened == null) {
        return;
      }
      String situation = "after reopen(), although appliedIndex() returns IN_MEMORY";
      ContractReplica<M> expected = scope.replica(List.of());
      ContractReplica<M> actual = new ContractReplica<>(reopened);
      contract.assertSameState(REPORTED_INDEX, situation, expected.machine, reopened);
      for (Entry entry : log) {
        REPORTED_INDEX.check(
            expected.apply(entry), actual.apply(entry), "responses %s, to %s", situation, entry);
      }
    }
  }

  private void checkReadsItsIndex() {
    try (var scope = new StateMachineScope<>(contract)) {
      M machine = scope.replica(log(contract.version())).machine;
      long index = machine.appliedIndex();
      M reopened = DURABLE_INDEX.call(() -> scope.restart(machine), "reopen()");
      if (reopened == null) {
        throw new AssertionError(MISSING_OVERRIDE.formatted(machine.getClass().getSimpleName()));
      } else if (reopened.appliedIndex() < index) {
        throw DURABLE_INDEX.difference(index, reopened.appliedIndex(), "index after reopen()");
      }
    }
  }

  /** Compares batches of one entry with longer ones. */
  private void checkBatches(List<Entry> log) {
    try (var scope = new StateMachineScope<>(contract)) {
      ContractReplica<M> single = scope.replica(List.of());
      ContractReplica<M> batched = scope.replica(List.of());
      for (Entry entry : log) {
        BATCHES.check(
            single.apply(entry), batched.applyWithinBatch(entry), "responses to %s", entry);
        BATCHES.check(
            single.machine.digest(), batched.machine.digest(), "digest() after %s", entry);
        if (random.nextInt(ENTRIES_PER_BATCH) == 0) {
          batched.machine.batchApplied(entry.context().index());
          contract.assertSameState(
              BATCHES, "after a batch that ends with " + entry, single.machine, batched.machine);
        }
      }
    }
  }

  void checkSnapshots() throws IOException {
    if (!isOnDisk()) {
      return;
    }
    List<Entry> log = log(contract.oldestVersion());
    for (int cut : new int[] {0, 1, log.size() / 2}) {
      List<Entry> before = log.subList(0, cut);
      List<Entry> after = log.subList(cut, log.size());
      checkSnapshotAcrossCalls(before, after);
      checkSnapshotAcrossRestore(before, log);
    }
  }

  private void checkSnapshotAcrossCalls(List<Entry> before, List<Entry> after) {
    try (var scope = new StateMachineScope<>(contract)) {
      ContractReplica<M> source = scope.replica(before);
      Capture capture = source.capture();
      for (Entry entry : after) {
        source.apply(entry);
        read(source.machine);
      }
      Snapshot snapshot = FROZEN_SNAPSHOT.call(capture::write, "the writer, after later calls");
      checkContent(FROZEN_SNAPSHOT, snapshot, before);
    }
  }

  /** Any of these calls may flush data into files that a snapshot still needs. */
  private void read(M machine) {
    machine.appliedIndex();
    machine.digest();
    contract.state(machine);
    try {
      machine.query(new byte[0]);
    } catch (RuntimeException refused) {
      // The contract knows no valid query, and a node also continues after one that has failed.
    }
  }

  private void checkSnapshotAcrossRestore(List<Entry> before, List<Entry> log) throws IOException {
    try (var scope = new StateMachineScope<>(contract)) {
      ContractReplica<M> leader = scope.replica(log);
      Snapshot later = leader.capture().write();
      ContractReplica<M> source = scope.replica(before);
      Capture capture = source.capture();
      RESTORE_WITH_OPEN_SNAPSHOT.call(() -> source.restore(later), "restore() before the writer");
      contract.assertSameState(
          RESTORE_WITH_OPEN_SNAPSHOT, "after restore()", leader.machine, source.machine);
      Snapshot snapshot =
          SNAPSHOT_ACROSS_RESTORE.call(() -> writeOrAbandon(capture), "the writer after restore()");
      if (snapshot != null) {
        checkContent(SNAPSHOT_ACROSS_RESTORE, snapshot, before);
      }
    }
  }

  private static @Nullable Snapshot writeOrAbandon(Capture capture) {
    try {
      return capture.write();
    } catch (IOException abandoned) {
      return null;
    }
  }

  /** Checks that a snapshot has the state after a log. */
  private void checkContent(ContractRule rule, Snapshot snapshot, List<Entry> log) {
    try (var scope = new StateMachineScope<>(contract)) {
      M expected = scope.replica(log).machine;
      String situation = "in the snapshot of index " + expected.appliedIndex();
      ContractReplica<M> restored = scope.replica(List.of());
      rule.call(() -> restored.restore(snapshot), "restore() of the bytes %s", situation);
      contract.assertSameState(rule, situation, expected, restored.machine);
      rule.check(
          expected.appliedIndex(), restored.machine.appliedIndex(), "appliedIndex() %s", situation);
    }
  }

  /** Asks after some commands, because a state machine may wrongly report no index before them. */
  boolean isOnDisk() {
    try (var scope = new StateMachineScope<>(contract)) {
      return scope.replica(log(contract.version())).machine.appliedIndex() != IN_MEMORY;
    }
  }

  private List<Entry> log(int firstVersion) {
    List<Entry> log = contract.log(new SplittableRandom(0), firstVersion);
    log.removeIf(DueTimers.class::isInstance); // a state on disk has no timers
    return log;
  }

  /** Corrupts some commands, because a state machine might never reject a valid one. */
  private List<Entry> withInvalidCommands(List<Entry> log) {
    if (!contract.respondsToInvalidCommands()) {
      return log;
    }
    try (var scope = new StateMachineScope<>(contract)) {
      ContractReplica<M> probe = scope.replica(List.of());
      List<Entry> applied = new ArrayList<>();
      for (Entry valid : log) {
        Entry entry =
            valid instanceof Command command && random.nextInt(COMMANDS_PER_CORRUPTION) == 0
                ? command.corrupt(random)
                : valid;
        try {
          probe.apply(entry);
          applied.add(entry);
        } catch (UnknownCommandException permitted) {
          // A node would stop applying its log, so this log leaves the command out.
        } catch (RuntimeException e) {
          throw POISON.failure("corrupt bytes", entry, e);
        }
      }
      return applied;
    }
  }
}
