package io.balsa.raft.cli.view;

import io.balsa.raft.client.RaftAdmin;
import io.balsa.raft.status.GroupSummary;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/** One connection to each host, which all groups share. Thread-safe. */
public final class HostConnections implements AutoCloseable {
  /** A host lists its groups under any name. */
  public static final String ANY_GROUP = "default";

  private final List<String> nodes;
  private final BiFunction<String, String, RaftAdmin> connector;
  private final Map<String, RaftAdmin> open = new HashMap<>();

  /**
   * Creates the connections, which open with their first request.
   *
   * @param nodes each {@code host:port} or {@code id=host:port}
   * @param connector opens a connection to an address and a group
   */
  public HostConnections(List<String> nodes, BiFunction<String, String, RaftAdmin> connector) {
    this.nodes = nodes;
    this.connector = connector;
  }

  /** Asks all hosts for their groups. Throws if no host responds. */
  public HostsView read() {
    return HostsView.read(nodes, this::groups);
  }

  CompletableFuture<List<GroupSummary>> groups(String address) {
    return host(address).groups();
  }

  /** Returns a view on the connection to a host. The caller must not close it. */
  public RaftAdmin group(String address, String name) {
    return host(address).group(name);
  }

  private synchronized RaftAdmin host(String address) {
    return open.computeIfAbsent(address, key -> connector.apply(key, ANY_GROUP));
  }

  @Override
  public synchronized void close() {
    open.values().forEach(RaftAdmin::close);
  }
}
