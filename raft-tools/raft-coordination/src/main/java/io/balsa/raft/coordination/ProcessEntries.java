package io.balsa.raft.coordination;

import static io.balsa.raft.coordination.CallbackGuard.compose;

import io.balsa.raft.ClosedException;
import io.balsa.raft.coordination.CoordinationCommand.Change;
import io.balsa.raft.coordination.CoordinationCommand.Write;
import io.balsa.raft.coordination.CoordinationQuery.GetEntry;
import io.balsa.raft.coordination.CoordinationResult.Status;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;

/**
 * The map entries that end with this process. They are written again after the end of a session,
 * unless another process has an entry with the same key by then.
 */
final class ProcessEntries {

  private final RequestSender sender;
  private final FailureReporter failures;

  /** The changes that restore the entries, by map and key. They expect the latest version. */
  private final Map<List<String>, Change> entries = new ConcurrentHashMap<>();

  /**
   * The sessions of the attempts to restore an entry, by map and key. The cluster may have executed
   * an attempt without a result.
   */
  private final Map<List<String>, Set<Long>> attempts = new ConcurrentHashMap<>();

  /** Restores the entries one after the other, so that each has one writer. */
  private CompletableFuture<@Nullable Void> restoring = CompletableFuture.completedFuture(null);

  ProcessEntries(RequestSender sender) {
    this.sender = sender;
    failures = new FailureReporter(sender.access());
  }

  /** Records the changes of this process. */
  void written(Write write, long version) {
    for (Change change : write.changes()) {
      List<String> entry = List.of(write.map(), change.key());
      entries.compute(
          entry,
          (e, known) ->
              known != null && known.expected() > version
                  ? known
                  : change.lifetime().isOfProcess() ? expecting(change, version) : null);
    }
  }

  private static Change expecting(Change change, long version) {
    return new Change(change.key(), change.value(), version, change.lifetime());
  }

  void restore() {
    entries.keySet().forEach(this::restoreInTurn);
  }

  /** Restores only the entries of one write. */
  void restore(Write write) {
    write.changes().forEach(change -> restoreInTurn(List.of(write.map(), change.key())));
  }

  private synchronized void restoreInTurn(List<String> entry) {
    long queuedAt = sender.access().nanoTime();
    CompletableFuture<@Nullable Void> done = new CompletableFuture<>();
    CallbackGuard guard = new CallbackGuard(failure -> done.complete(failed(entry, failure)));
    Runnable step =
        () -> {
          if (entries.size() > CommandQueue.LIMIT) { // a few wait only during an outage
            sender.waitedSince(queuedAt);
          }
          guard.then(restore(entry, MapTable.ABSENT), done::complete);
        };
    // A series of steps that end at once would overflow the stack.
    guard.then(restoring, before -> sender.access().runElsewhere(() -> guard.run(step)));
    restoring = done;
  }

  /** For example, the maps are full for some time. */
  private @Nullable Void failed(List<String> entry, Throwable failure) {
    if (!sender.isClosed() && !(failure instanceof ClosedException)) {
      failures.report("an entry of this process is missing in a map", "trying again", failure);
      sender.access().schedule(ClusterAccess.REPORT_PERIOD, () -> restoreInTurn(entry));
    }
    return null;
  }

  private CompletableFuture<@Nullable Void> restore(List<String> entry, long expected) {
    Change change = entries.get(entry);
    return change == null
        ? CompletableFuture.completedFuture(null)
        : compose(sender.session(), open -> restore(entry, change, expected, open));
  }

  private CompletableFuture<@Nullable Void> restore(
      List<String> entry, Change change, long expected, GrantSession open) {
    Set<Long> sessions = attempts.computeIfAbsent(entry, e -> new ConcurrentSkipListSet<>());
    sessions.add(open.id());
    return compose(
        open.execute(new Write(entry.get(0), List.of(expecting(change, expected)))),
        result -> {
          if (result.checkLimit().status() == Status.CONFLICT) {
            sessions.remove(open.id()); // a later change of this process has this session
            return resolve(entry, change, sessions);
          }
          attempts.remove(entry);
          restored(entry, change, result.value(), open);
          return CompletableFuture.completedFuture(null);
        });
  }

  /** Replaces an entry of an earlier session of this process, because it ends with that session. */
  private CompletableFuture<@Nullable Void> resolve(
      List<String> entry, Change change, Set<Long> earlierSessions) {
    GetEntry query = new GetEntry(entry.get(0), entry.get(1));
    return compose(
        sender.retry(() -> sender.read(query), RequestSender::isRefused),
        found -> {
          if (found == null) {
            return restore(entry, MapTable.ABSENT);
          } else if (found.version() == change.expected()
              || earlierSessions.contains(found.session())) {
            entries.replace(entry, change, expecting(change, found.version()));
            return restore(entry, found.version());
          }
          attempts.remove(entry);
          entries.remove(entry, change);
          return CompletableFuture.completedFuture(null);
        });
  }

  private void restored(List<String> entry, Change change, long version, GrantSession open) {
    if (!entries.replace(entry, change, expecting(change, version))) {
      // This process has removed or replaced the entry meanwhile.
      Change removal = new Change(change.key(), null, version, Lifetime.UNLIMITED);
      open.execute(new Write(entry.get(0), List.of(removal))); // or the entry ends with the session
    }
  }
}
