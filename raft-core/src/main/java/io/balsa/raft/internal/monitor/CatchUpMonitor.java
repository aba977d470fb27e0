package io.balsa.raft.internal.monitor;

import io.balsa.raft.status.NodeStatus;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Describes how far a node is that catches up with its cluster, and logs that while it takes long.
 * A node catches up after it has lacked a leader or needed a snapshot, until it is ready. Any other
 * lag comes from the load, and needs different advice. Confined to the event loop.
 */
@NullMarked
public final class CatchUpMonitor {
  /** The time before the first log line, and between two lines, in election timeouts. */
  private static final int LOG_INTERVAL = 10;

  /** The bytes that the state machine has read from a snapshot, and the size of that snapshot. */
  public record Restore(long read, long bytes) {}

  /**
   * The position of a node.
   *
   * @param committed the commit index of the node's own log
   * @param target the latest commit index that the node has heard of
   */
  public record Position(
      boolean hasLeader,
      long applied,
      long committed,
      long target,
      NodeStatus.@Nullable DownloadProgress download,
      @Nullable Restore restore) {}

  private final Consumer<String> log;
  private final long intervalTicks;
  private boolean isCatchingUp = true;
  private String progress = "";
  private long logAt = Long.MAX_VALUE;
  private String logged = "";

  public CatchUpMonitor(Consumer<String> log, int electionTicks) {
    this.log = log;
    intervalTicks = (long) LOG_INTERVAL * electionTicks;
  }

  /** Returns what the node does to catch up and how far it is, or an empty string. */
  public String progress() {
    return progress;
  }

  /** Called at each tick at which the node is ready. */
  public void onReady() {
    if (!logged.isEmpty()) {
      log.accept("caught up with the cluster");
    }
    isCatchingUp = false;
    progress = "";
    logAt = Long.MAX_VALUE;
    logged = "";
  }

  /** Called at each tick at which the node is not ready. */
  public void onBehind(Position position, long now) {
    isCatchingUp |= !position.hasLeader || position.download != null || position.restore != null;
    progress = isCatchingUp ? describe(position) : "";
    if (progress.isEmpty()) {
      return;
    }
    logAt = Math.min(logAt, now + intervalTicks);
    if (now >= logAt && !progress.equals(logged)) {
      logAt = now + intervalTicks;
      logged = progress;
      log.accept(progress);
    }
  }

  private static String describe(Position position) {
    NodeStatus.DownloadProgress download = position.download;
    if (download != null) {
      return "downloading a snapshot from %s: %s"
          .formatted(download.from(), share(download.received(), download.bytes()));
    } else if (position.restore != null) {
      return "restoring a snapshot: " + share(position.restore.read, position.restore.bytes);
    }
    long notReceived = position.hasLeader ? position.target - position.committed : 0;
    long notApplied = position.committed - position.applied;
    if (notReceived > Math.max(0, notApplied)) {
      return "receiving the log: at index " + position.committed + " of " + position.target;
    }
    return notApplied > 0
        ? "replaying the log: at index " + position.applied + " of " + position.target
        : "";
  }

  private static String share(long done, long bytes) {
    return String.format(Locale.ROOT, "%d%% of %,d bytes", 100 * done / Math.max(1, bytes), bytes);
  }
}
