package io.balsa.raft.cli.view;

import io.balsa.raft.NotExecutedException;
import io.balsa.raft.client.RaftAdmin;
import io.balsa.raft.status.GroupSummary;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;

/**
 * Keeps the latest groups of the hosts for the page. Asks the hosts once in {@link
 * ClusterWatch#PERIOD_MILLIS} at most, in the background. Not thread-safe.
 */
public final class HostsWatch implements AutoCloseable {
  private static final long SILENCE_MILLIS = 3_000;
  private static final long WAIT_MILLIS = 500;

  /** An older view, from before a pause of the page, must not stand in for the next one. */
  private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final List<String> nodes;
  private final HostConnections hosts;
  private CompletableFuture<HostsView> latest;
  private CompletableFuture<HostsView> next;
  private long askedAt;

  public HostsWatch(List<String> nodes, BiFunction<String, String, RaftAdmin> connector) {
    this.nodes = nodes;
    hosts = new HostConnections(nodes, connector, new FrozenNodes());
  }

  /**
   * Returns the latest view. A host that hangs delays a call by more than {@link #WAIT_MILLIS} only
   * if there is no recent view.
   *
   * @throws CompletionException if no host responds
   */
  public HostsView view() {
    long period = TimeUnit.MILLISECONDS.toNanos(ClusterWatch.PERIOD_MILLIS);
    if (next == null || (next.isDone() && System.nanoTime() - askedAt >= period)) {
      latest = System.nanoTime() - askedAt < MAX_AGE_NANOS ? next : null;
      askedAt = System.nanoTime();
      next = CompletableFuture.supplyAsync(() -> HostsView.read(nodes, this::groups));
    }
    HostsView view =
        latest == null
            ? next.join()
            : next.copy().completeOnTimeout(null, WAIT_MILLIS, TimeUnit.MILLISECONDS).join();
    return view == null ? latest.join() : view;
  }

  private CompletableFuture<List<GroupSummary>> groups(String node) {
    String address = HostsView.address(node);
    CompletableFuture<List<GroupSummary>> groups = hosts.groups(node);
    CompletableFuture.delayedExecutor(SILENCE_MILLIS, TimeUnit.MILLISECONDS, Runnable::run)
        .execute(() ->
            groups.completeExceptionally(new NotExecutedException(address + ": no response")));
    return groups;
  }

  @Override
  public void close() {
    if (next != null) {
      next.exceptionally(failure -> null).join(); // it may open another connection
    }
    hosts.close();
  }
}
