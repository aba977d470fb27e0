package io.balsa.raft.testkit;

import static io.balsa.raft.testkit.ContractRule.ATOMIC_INDEX;
import static io.balsa.raft.testkit.ContractRule.ATOMIC_RESTORE;
import static io.balsa.raft.testkit.ContractRule.DURABLE_INDEX;
import static io.balsa.raft.testkit.ContractRule.DURABLE_RESTORE;
import static io.balsa.raft.testkit.ContractRule.REOPENED_STATE;
import static io.balsa.raft.testkit.ContractRule.SNAPSHOT;
import static java.util.Objects.requireNonNull;

import io.balsa.raft.StateMachine;
import io.balsa.raft.testkit.ContractReplica.Entry;
import io.balsa.raft.testkit.ContractReplica.Response;
import io.balsa.raft.testkit.ContractReplica.Snapshot;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Runs a log on a follower with on-disk state, which it closes and reopens every few entries.
 *
 * <p>A restart may lose any entries after the index that {@link StateMachine#appliedIndex} last
 * returned, for example by rolling back a batch. So the trial does not predict the index after a
 * restart. Like a node, it reads that index and applies the entries after it again.
 *
 * <p>Two replicas never restart. The leader runs ahead, and supplies the snapshots and the expected
 * responses. The reference follows the index of each restart, and supplies the expected state.
 */
final class RestartTrial<M extends StateMachine> {
  private static final int ENTRIES_PER_BATCH = 4;
  private static final int CALLS_PER_INDEX_QUERY = 3;

  /** When the follower is closed, and the rules that a difference after the restart breaks. */
  enum Moment {
    AFTER_COMMANDS(8, DURABLE_INDEX, ATOMIC_INDEX, REOPENED_STATE),
    AFTER_RESTORE(24, DURABLE_RESTORE, DURABLE_RESTORE, DURABLE_RESTORE),
    AFTER_FAILED_RESTORE(16, ATOMIC_RESTORE, ATOMIC_RESTORE, ATOMIC_RESTORE);

    private final int maxEntriesPerStep;
    private final ContractRule ofIndex;
    private final ContractRule ofState;
    private final ContractRule ofLaterCalls;

    Moment(
        int maxEntriesPerStep,
        ContractRule ofIndex,
        ContractRule ofState,
        ContractRule ofLaterCalls) {
      this.maxEntriesPerStep = maxEntriesPerStep;
      this.ofIndex = ofIndex;
      this.ofState = ofState;
      this.ofLaterCalls = ofLaterCalls;
    }
  }

  private final StateMachineContract<M> contract;
  private final StateMachineScope<M> scope;
  private final List<Entry> log;
  private final RandomGenerator random;
  private final Moment moment;
  private final ContractReplica<M> leader;
  private final ContractReplica<M> reference;

  /** The leader's responses to each entry that it has applied. */
  private final List<List<Response>> responses = new ArrayList<>();

  private ContractReplica<M> follower;

  /** The numbers of entries that the follower and the reference contain. */
  private int followerEntries;

  private int referenceEntries;
  private boolean isWithinBatch;

  /** The highest index that the follower has returned from {@code appliedIndex}. */
  private long promised;

  RestartTrial(
      StateMachineContract<M> contract,
      StateMachineScope<M> scope,
      List<Entry> log,
      RandomGenerator random,
      Moment moment) {
    this.contract = contract;
    this.scope = scope;
    this.log = log;
    this.random = random;
    this.moment = moment;
    leader = scope.replica(List.of());
    reference = scope.replica(List.of());
    follower = scope.replica(List.of());
  }

  void run() {
    while (responses.size() < log.size()) {
      advanceLeader();
      switch (moment) {
        case AFTER_COMMANDS -> restartAfterCommands();
        case AFTER_RESTORE -> restartAfterRestore();
        case AFTER_FAILED_RESTORE -> restartAfterFailedRestore();
      }
    }
    catchUp();
    endBatch();
    contract.assertSameState(
        moment.ofLaterCalls, "at the end of the log", leader.machine, follower.machine);
  }

  /** Applies a few entries. Often stops at a rejection, so that a restart follows it. */
  private void advanceLeader() {
    int end = Math.min(log.size(), responses.size() + 1 + random.nextInt(moment.maxEntriesPerStep));
    for (Entry entry : log.subList(responses.size(), end)) {
      List<Response> ofEntry = leader.apply(entry);
      responses.add(ofEntry);
      if (ofEntry.stream().anyMatch(Response::isRejected) && random.nextBoolean()) {
        return;
      }
    }
  }

  private void restartAfterCommands() {
    catchUp();
    if (random.nextBoolean()) {
      endBatch();
    }
    String batch = isWithinBatch ? "within a batch" : "at the end of a batch";
    restart(batch + ", after " + log.get(followerEntries - 1));
  }

  private void restartAfterRestore() {
    restore(leaderSnapshot());
    String when = "after restore() of index " + indexAfter(followerEntries);
    if (random.nextBoolean()) { // later commands must go to the restored files
      advanceLeader();
      catchUp();
      when += " and the entries up to index " + indexAfter(followerEntries);
    }
    restart(when);
  }

  private void restartAfterFailedRestore() {
    Snapshot snapshot = leaderSnapshot();
    byte[] image = snapshot.image();
    int length =
        switch (random.nextInt(6)) {
          case 0 -> 0;
          case 1 -> image.length; // as when the checksum at the end is wrong
          default -> random.nextInt(image.length + 1);
        };
    endBatch();
    askForIndex();
    try {
      follower.machine.restore(failingAfter(length, image));
    } catch (IOException | RuntimeException expected) {
      // A node stops in any case, so only the files matter.
    }
    restart("after restore() failed at byte %d of %d".formatted(length, image.length));
    if (random.nextBoolean()) { // leftovers must disturb neither another attempt nor commands
      restore(snapshot);
    } else {
      catchUp();
    }
  }

  private static InputStream failingAfter(int length, byte[] image) {
    InputStream failing =
        new InputStream() {
          @Override
          public int read() throws IOException {
            throw new IOException("the contract interrupts this snapshot on purpose");
          }

          @Override
          public int read(byte[] buffer, int offset, int count) throws IOException {
            return read();
          }
        };
    return new SequenceInputStream(new ByteArrayInputStream(image, 0, length), failing);
  }

  private Snapshot leaderSnapshot() {
    return SNAPSHOT.call(() -> leader.capture().write(), "snapshot() or its writer");
  }

  private void restore(Snapshot snapshot) {
    endBatch();
    moment.ofLaterCalls.call(() -> follower.restore(snapshot), "restore()");
    followerEntries = responses.size();
    sometimesAskForIndex();
  }

  /** Applies the entries that the follower lacks, and leaves the last batch open. */
  private void catchUp() {
    while (followerEntries < responses.size()) {
      if (random.nextInt(ENTRIES_PER_BATCH) == 0) {
        endBatch();
      }
      Entry entry = log.get(followerEntries);
      moment.ofLaterCalls.check(
          responses.get(followerEntries),
          moment.ofLaterCalls.call(() -> follower.applyWithinBatch(entry), "%s", entry),
          "responses to %s, after reopen()",
          entry);
      followerEntries++;
      isWithinBatch = true;
      sometimesAskForIndex();
    }
  }

  private void endBatch() {
    if (isWithinBatch) {
      follower.machine.batchApplied(indexAfter(followerEntries));
      isWithinBatch = false;
      sometimesAskForIndex();
    }
  }

  /** The call may flush, so asking each time would hide what a restart without it loses. */
  private void sometimesAskForIndex() {
    if (random.nextInt(CALLS_PER_INDEX_QUERY) == 0) {
      askForIndex();
    }
  }

  private void askForIndex() {
    long index = DURABLE_INDEX.call(follower.machine::appliedIndex, "appliedIndex()");
    promised = Math.max(promised, index);
  }

  private void restart(String when) {
    String situation = "after close() and reopen() " + when;
    follower =
        moment.ofState.call(
            () -> new ContractReplica<>(requireNonNull(scope.restart(follower.machine))),
            "reopen() %s",
            when);
    isWithinBatch = false;
    long index = follower.machine.appliedIndex();
    if (index < promised) {
      throw moment.ofIndex.difference("at least " + promised, index, "index " + situation);
    }
    promised = index;
    while (referenceEntries < responses.size() && indexAfter(referenceEntries) < index) {
      reference.apply(log.get(referenceEntries++));
    }
    if (indexAfter(referenceEntries) != index) {
      throw moment.ofState.difference("the index of an applied entry", index, "index " + situation);
    }
    followerEntries = referenceEntries;
    String atIndex = "at the reported index " + index + ", " + situation;
    moment.ofState.call(
        () -> {
          contract.assertSameState(moment.ofState, atIndex, reference.machine, follower.machine);
          return null;
        },
        "state() or digest() %s",
        atIndex);
  }

  /** Returns the index of a state that contains a number of entries. */
  private long indexAfter(int entries) {
    return entries == 0 ? 0 : log.get(entries - 1).context().index();
  }
}
