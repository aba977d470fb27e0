package io.balsa.raft.testkit;

import static io.balsa.raft.testkit.ContractRule.REPLACED_STATE;
import static io.balsa.raft.testkit.ContractRule.SNAPSHOT;

import io.balsa.raft.StateMachine;
import io.balsa.raft.testkit.ContractReplica.DueTimers;
import io.balsa.raft.testkit.ContractReplica.Entry;
import io.balsa.raft.testkit.ContractReplica.Snapshot;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;

/**
 * Restores a snapshot into a replica that has applied more commands than the snapshot contains. A
 * replica that lags behind often hides a {@code restore} that merges, because the snapshot
 * overwrites all of its entries.
 *
 * <p>A node never takes on-disk state back to an earlier index, and a database may rely on that,
 * for example by opening its files with the highest index. So such a replica is ahead only in its
 * commands: the snapshot comes from a log that has the same commands at higher indexes.
 */
@NullMarked
final class RestoreAheadCheck<M extends StateMachine> {
  /** The entries in a snapshot. They are few, because a long log may use each key. */
  private static final List<Integer> CUTS = List.of(1, 10, 50);

  private final StateMachineContract<M> contract;

  RestoreAheadCheck(StateMachineContract<M> contract) {
    this.contract = contract;
  }

  void run() throws IOException {
    boolean isOnDisk = new OnDiskChecks<>(contract).isOnDisk();
    for (int cut : CUTS) {
      List<Entry> log = log(cut, 0);
      long lastIndex = log.get(log.size() - 1).context().index();
      check(log, isOnDisk ? log(cut, lastIndex) : log, cut);
    }
    if (!isOnDisk) { // a snapshot without entries has the index 0
      List<Entry> log = log(0, 0);
      check(log, log, 0);
    }
  }

  /** Restores the first entries of the source's log, and then applies the others. */
  private void check(List<Entry> logAhead, List<Entry> sourceLog, int cut) throws IOException {
    try (var scope = new StateMachineScope<>(contract)) {
      ContractReplica<M> source = scope.replica(sourceLog.subList(0, cut));
      Snapshot snapshot = source.capture().write();
      // If a new state machine differs too, the cause is not a merge.
      M fresh = contract.restored(scope.replica(List.of()), snapshot).machine;
      contract.assertSameState(SNAPSHOT, "after restore()", source.machine, fresh);

      ContractReplica<M> ahead = scope.replica(logAhead);
      String situation =
          "after restore() of %d entries into a state machine that has applied %d"
              .formatted(cut, logAhead.size());
      REPLACED_STATE.call(() -> ahead.restore(snapshot), "restore() of %d entries", cut);
      contract.assertSameState(REPLACED_STATE, situation, source.machine, ahead.machine);
      for (Entry entry : sourceLog.subList(cut, sourceLog.size())) {
        REPLACED_STATE.check(
            source.apply(entry), ahead.apply(entry), "responses %s, to %s", situation, entry);
      }
      contract.assertSameState(
          REPLACED_STATE, situation + ", and the others again", source.machine, ahead.machine);
    }
  }

  /** Returns a log whose first entry reaches the state machine, and so moves its applied index. */
  private List<Entry> log(int seed, long afterIndex) {
    return contract.log(new SplittableRandom(seed), contract.version(), afterIndex).stream()
        .dropWhile(DueTimers.class::isInstance)
        .toList();
  }
}
