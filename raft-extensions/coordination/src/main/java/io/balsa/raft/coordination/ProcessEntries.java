package io.balsa.raft.coordination;

import static io.balsa.raft.coordination.DependentFuture.map;

import io.balsa.raft.ClosedException;
import io.balsa.raft.NotExecutedException;
import io.balsa.raft.coordination.CoordinationCommand.Change;
import io.balsa.raft.coordination.CoordinationCommand.Write;
import io.balsa.raft.coordination.CoordinationQuery.GetEntry;
import io.balsa.raft.coordination.CoordinationResult.Status;
import io.balsa.raft.internal.support.BackgroundLogger;
import io.balsa.raft.internal.support.IsolatedFuture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The ephemeral map entries of this process: those written with {@link Lifetime#ofProcess}. The
 * cluster removes them when their session ends. If the process is still running then, this class
 * <em>restores</em> them: it writes them again in the next session, unless another process has
 * written the same key in the meantime.
 */
final class ProcessEntries {
  private static final BackgroundLogger LOG = new BackgroundLogger(Coordination.class);

  /** The number of concurrent restorations, which leaves most of the session's queue to locks. */
  private static final int STRIPES = CommandQueue.LIMIT / 4;

  /** The cluster has ended older sessions long ago. */
  private static final int REMEMBERED_SESSIONS = 100;

  /** The number of session timeouts in which the cluster may still execute a failed write. */
  private static final int CHECKS = 3;

  private record Key(String map, String key) {}

  /**
   * The latest acknowledged write of an entry.
   *
   * @param cluster the cluster to which the version belongs
   * @param isRestorable false if the entry has ended with a grant
   * @param restored the latest restoration, or null
   */
  private record LatestWrite(
      @Nullable String value,
      Object cluster,
      long version,
      BooleanSupplier isRestorable,
      @Nullable Restored restored) {}

  private record Restored(long version, GrantSession session) {}

  /** A session that may have entries in the cluster, and its writes without a result. */
  private record Writer(long session, Set<CompletableFuture<?>> writes) {}

  private final RequestSender sender;
  private final Duration sessionTimeout;

  /** Each change holds the monitor of this map. */
  private final Map<Key, LatestWrite> entries = new ConcurrentHashMap<>();

  private final List<Writer> writers = new CopyOnWriteArrayList<>();

  /** The entries whose restoration has not begun. */
  private final Set<Key> queued = ConcurrentHashMap.newKeySet();

  /**
   * The keys of failed writes, which the cluster may still execute. The entry then belongs to the
   * old session and expires with it, so these keys are restored again later.
   */
  private final Set<Key> inDoubt = ConcurrentHashMap.newKeySet();

  /**
   * The latest restoration in each stripe. A key hashes to one stripe, so its restorations never
   * overlap.
   */
  private final List<CompletableFuture<@Nullable Void>> stripes =
      new ArrayList<>(Collections.nCopies(STRIPES, IsolatedFuture.completedFuture(null)));

  ProcessEntries(RequestSender sender, Duration sessionTimeout) {
    this.sender = sender;
    this.sessionTimeout = sessionTimeout;
  }

  /** Records a write before it is sent. Its result follows the call of {@link #written}. */
  void writing(GrantSession session, CompletableFuture<?> result) {
    Set<CompletableFuture<?>> writes = addWriter(session).writes;
    writes.add(result);
    result.whenComplete((value, failure) -> writes.remove(result));
  }

  private Writer addWriter(GrantSession session) {
    synchronized (writers) {
      Writer writer = findWriter(session.id());
      if (writer == null) {
        writer = new Writer(session.id(), ConcurrentHashMap.newKeySet());
        if (!writers.isEmpty()) {
          checkLater(session, CHECKS);
        }
        writers.add(0, writer);
        if (writers.size() > REMEMBERED_SESSIONS) {
          writers.remove(REMEMBERED_SESSIONS);
        }
      }
      return writer;
    }
  }

  /** While this session is open, the time of the cluster passes, so earlier sessions expire. */
  private void checkLater(GrantSession session, int checksLeft) {
    Runnable check =
        () -> {
          if (session.isOpen()) {
            inDoubt.forEach(this::enqueueRestore);
            if (checksLeft > 1) {
              checkLater(session, checksLeft - 1);
            } else {
              inDoubt.clear();
            }
          }
        };
    sender.access().schedule(sessionTimeout, check);
  }

  private @Nullable Writer findWriter(long session) {
    return writers.stream().filter(writer -> writer.session == session).findAny().orElse(null);
  }

  /** Records the changes of this process. */
  void written(Write write, long version, BooleanSupplier isRestorable) {
    Object cluster = sender.access().clusterId();
    for (Change change : write.changes()) {
      Key key = new Key(write.map(), change.key());
      LatestWrite before;
      synchronized (entries) {
        before = entries.get(key);
        if (before != null && before.cluster.equals(cluster) && before.version > version) {
          continue;
        } else if (change.lifetime().isOfProcess()) {
          entries.put(key, new LatestWrite(change.value(), cluster, version, isRestorable, null));
        } else {
          entries.remove(key);
        }
      }
      if (before != null && before.restored != null && before.restored.version > version) {
        undo(key, before.restored);
      }
    }
  }

  void restore() {
    entries.keySet().forEach(this::enqueueRestore);
  }

  /** Restores only the entries of one write. */
  void restore(Write write) {
    write.changes().forEach(change -> enqueueRestore(new Key(write.map(), change.key())));
  }

  /** Records a write that the cluster may execute after the end of its session in this process. */
  void mayBeWritten(Write write) {
    write.changes().forEach(change -> inDoubt.add(new Key(write.map(), change.key())));
  }

  private synchronized void enqueueRestore(Key key) {
    if (!queued.add(key)) {
      return;
    }
    int stripe = Math.floorMod(31 * key.map.hashCode() + key.key.hashCode(), STRIPES);
    CompletableFuture<@Nullable Void> done = new IsolatedFuture<>();
    CompletableFuture<@Nullable Void> before = stripes.set(stripe, done);
    // On one thread, a series of restorations that end at once would overflow the stack.
    sender.guard().then(before, over -> sender.access().offload(() -> restoreNow(key, done)));
  }

  private void restoreNow(Key key, CompletableFuture<@Nullable Void> done) {
    queued.remove(key);
    sender
        .guard()
        .whenComplete(
            restore(key, MapTable.ABSENT),
            (restored, failure) -> {
              if (failure != null) {
                retryLater(key, failure);
              }
              done.complete(null);
            });
  }

  /** For example, the maps are full for some time. */
  private void retryLater(Key key, Throwable failure) {
    inDoubt.add(key);
    if (!sender.isClosed() && !(failure instanceof ClosedException)) {
      sender.report("an entry of this process is missing in a map", "trying again", failure);
      sender.access().schedule(ClusterAccess.REPORT_PERIOD, () -> enqueueRestore(key));
    }
  }

  private CompletableFuture<@Nullable Void> restore(Key key, long expected) {
    if (!entries.containsKey(key)) {
      return IsolatedFuture.completedFuture(null);
    }
    return sender
        .retry(() -> map(sender.session(), this::checkOnlyWriter), RequestSender::isTransient)
        .thenCompose(open -> restore(key, expected, open));
  }

  /** A write of an earlier session can still turn out to be the latest one. */
  private GrantSession checkOnlyWriter(GrantSession open) {
    for (Writer writer : writers) {
      if (writer.session != open.id() && !writer.writes.stream().allMatch(w -> w.isDone())) {
        throw new NotExecutedException("a write of an earlier session has no result");
      }
    }
    return open;
  }

  private CompletableFuture<@Nullable Void> restore(Key key, long expected, GrantSession open) {
    LatestWrite latest = entries.get(key);
    if (latest != null && !latest.isRestorable.getAsBoolean()) {
      if (replace(key, latest, null)) {
        LOG.info(
            "the entry {} of the map {} has ended with the lock under which it was written",
            key.key,
            key.map);
      }
      return IsolatedFuture.completedFuture(null);
    } else if (latest == null) {
      return IsolatedFuture.completedFuture(null);
    }
    addWriter(open);
    Change change = new Change(key.key, latest.value, expected, Lifetime.ofProcess());
    return open.execute(new Write(key.map, List.of(change)))
        .thenCompose(result -> {
          if (result.checkLimit().status() == Status.CONFLICT) {
            return resolve(key, latest, open);
          }
          Restored restored = new Restored(result.value(), open);
          if (!replace(
              key,
              latest,
              new LatestWrite(
                  latest.value, latest.cluster, latest.version, latest.isRestorable, restored))) {
            undo(key, restored);
          }
          return IsolatedFuture.completedFuture(null);
        });
  }

  /** Replaces an entry of an earlier session of this process, because it ends with that session. */
  private CompletableFuture<@Nullable Void> resolve(
      Key key, LatestWrite latest, GrantSession open) {
    GetEntry query = new GetEntry(key.map, key.key);
    return sender
        .retry(() -> sender.read(query), RequestSender::isTransient)
        .thenCompose(found -> {
          if (found == null) {
            return restore(key, MapTable.ABSENT);
          } else if (findWriter(found.session()) == null) {
            giveUp(key, latest);
          } else if (found.session() != open.id() && open.isOpen()) { // else it may be a later one
            return restore(key, found.version());
          }
          return IsolatedFuture.completedFuture(null);
        });
  }

  private void giveUp(Key key, LatestWrite latest) {
    if (replace(key, latest, null)) {
      sender.report(
          "this process has given up an entry, because another process has written its key",
          "the key was %s in the map %s. Give each process its own key".formatted(key.key, key.map),
          null);
    }
  }

  /** Returns false if this process has removed or replaced the entry meanwhile. */
  private boolean replace(Key key, LatestWrite latest, @Nullable LatestWrite next) {
    synchronized (entries) {
      return next == null ? entries.remove(key, latest) : entries.replace(key, latest, next);
    }
  }

  /** Removes a restored entry that is outdated. After a failure, it ends with its session. */
  private static void undo(Key key, Restored restored) {
    Change removal = new Change(key.key, null, restored.version, Lifetime.UNLIMITED);
    restored.session.execute(new Write(key.map, List.of(removal)));
  }
}
