package io.balsa.raft.coordination;

import io.balsa.raft.ClosedException;
import io.balsa.raft.coordination.CoordinationQuery.AwaitChanges;
import io.balsa.raft.coordination.MapTable.Entry;
import io.balsa.raft.spi.BackgroundLogger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Reports the entries of a {@link ClusterMap} and their changes to a listener. Thread-safe. */
public final class MapWatch implements AutoCloseable {
  // The watch gets the changes since the latest index that it knows. If the cluster does not have
  // all of them any more, the watch lists the map in parts, and finds the removed entries itself.

  private static final BackgroundLogger LOG = new BackgroundLogger(MapWatch.class);

  /** Stands for a version of another cluster. */
  private static final Long UNKNOWN_VERSION = 0L;

  private final RequestSender sender;
  private final String map;
  private final BiConsumer<String, @Nullable MapEntry> listener;

  /** The versions of the entries that the listener knows. */
  private final NavigableMap<String, Long> reported = new TreeMap<>();

  /** The cluster to which the indexes and versions belong. */
  private @Nullable Object cluster;

  /** The listener knows all changes up to this index. */
  private long index = -1;

  /** The last key of the previous part of a listing, or an empty string. */
  private String behind = "";

  /** The index at which the listing began. Its later parts can be more recent. */
  private long listedAt;

  /** The response that the watch waits for. */
  private volatile @Nullable CompletableFuture<MapChanges> next;

  private final CompletableFuture<@Nullable Void> listed = new CompletableFuture<>();
  private volatile boolean isListed;

  /** The changes that the listener gets at the moment. */
  private volatile @Nullable MapChanges reporting;

  private volatile boolean isClosed;

  MapWatch(RequestSender sender, String map, BiConsumer<String, @Nullable MapEntry> listener) {
    this.sender = sender;
    this.map = map;
    this.listener = listener;
  }

  /** Ends the watch. A call of the listener that has already begun continues. Idempotent. */
  @Override
  public void close() {
    isClosed = true;
    CompletableFuture<MapChanges> last = next;
    if (last != null) {
      last.cancel(false); // else the request would be repeated
    }
  }

  /** Completes when the listener has got all present entries. */
  CompletableFuture<@Nullable Void> listed() {
    return listed;
  }

  /** Starts the watch, or continues it after a failure. */
  void start() {
    if (isClosed) {
      return;
    }
    CompletableFuture<MapChanges> response = request();
    // A loop, because a series of immediate responses would overflow the stack in callbacks.
    while (response.isDone() && !response.isCompletedExceptionally() && !hasEnded()) {
      reportInTime(response.join());
      response = request();
    }
    sender.guard(listed).whenComplete(response, this::onResponse);
    if (isListed) {
      listed.complete(null); // only now, because a callback of the service may block
    }
  }

  private CompletableFuture<MapChanges> request() {
    CompletableFuture<MapChanges> response =
        behind.isEmpty()
            ? sender.await(MapTable.topic(map), this::query)
            : sender.retry(() -> sender.read(query()), RequestSender::isRefused);
    next = response;
    if (isClosed) { // meanwhile
      response.cancel(false);
    }
    return response;
  }

  private boolean hasEnded() {
    return isClosed || sender.isClosed();
  }

  private void onResponse(MapChanges changes, @Nullable Throwable failure) {
    if (hasEnded()) {
      listed.completeExceptionally(Coordination.closedException());
    } else if (failure != null) {
      onFailed(failure);
    } else {
      reportInTime(changes);
      start();
    }
  }

  private AwaitChanges query() {
    restartInOtherCluster();
    return new AwaitChanges(map, index, behind);
  }

  /** Indexes and versions mean nothing in another cluster. Returns whether the watch restarts. */
  private boolean restartInOtherCluster() {
    Object present = sender.access().clusterId();
    if (present.equals(cluster)) {
      return false;
    }
    reported.replaceAll((key, version) -> UNKNOWN_VERSION);
    index = -1;
    behind = "";
    cluster = present;
    return true;
  }

  /** For example, the {@code Authorizer} of a node refuses each request for some time. */
  private void onFailed(Throwable cause) {
    if (!isListed) {
      listed.completeExceptionally(cause);
    }
    if (isClosed || cause instanceof ClosedException) {
      LOG.error("the watch of the map {} has ended: {}", map, cause.toString());
      return;
    }
    sender.report("the watch of the map " + map + " gets no changes", "trying again", cause);
    sender.access().schedule(ClusterAccess.REPORT_PERIOD, this::start);
  }

  private void reportInTime(MapChanges changes) {
    if (restartInOtherCluster()) {
      return;
    }
    reporting = changes;
    Future<?> timer = checkLater(changes);
    try {
      report(changes);
    } finally {
      reporting = null;
      timer.cancel(false);
    }
  }

  /** The node itself does not notice a listener that blocks an executor of the service. */
  private Future<?> checkLater(MapChanges changes) {
    Runnable check =
        () -> {
          if (reporting == changes && !hasEnded()) {
            String problem = "the listener of the map " + map + " has not returned for seconds";
            sender.report(problem, "it gets no changes meanwhile", null);
            checkLater(changes);
          }
        };
    return sender.access().schedule(ClusterAccess.REPORT_PERIOD, check);
  }

  private void report(MapChanges changes) {
    if (!changes.isListing()) {
      changes.entries().forEach(this::report);
      index = changes.index();
      return;
    }
    if (behind.isEmpty()) {
      listedAt = changes.index();
    }
    boolean isComplete = !changes.hasMore();
    Map<String, Long> known =
        isComplete
            ? reported.tailMap(behind, false)
            : reported.subMap(behind, false, changes.entries().lastKey(), true);
    List<String> removed = new ArrayList<>(known.keySet());
    removed.removeAll(changes.entries().keySet());
    removed.forEach(key -> report(key, null));
    changes.entries().forEach(this::report);
    index = isComplete ? listedAt : index;
    behind = isComplete ? "" : changes.entries().lastKey();
    isListed = isListed || isComplete;
  }

  private void report(String key, @Nullable Entry entry) {
    Long before = reported.get(key);
    if (entry == null ? before == null : before != null && before == entry.version()) {
      return; // known from a listing
    }
    if (isClosed) {
      return;
    }
    try {
      listener.accept(key, MapEntry.of(entry));
    } catch (Exception e) {
      String problem = "the listener of the map " + map + " threw an exception";
      sender.report(problem, "the key was " + key, e);
    }
    if (entry == null) {
      reported.remove(key);
    } else {
      reported.put(key, entry.version());
    }
  }
}
