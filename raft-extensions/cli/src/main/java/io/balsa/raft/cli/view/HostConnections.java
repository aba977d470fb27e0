package io.balsa.raft.cli.view;

import io.balsa.raft.client.RaftAdmin;
import io.balsa.raft.model.NodeId;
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
  private final FrozenNodes frozen;
  private final Map<String, RaftAdmin> open = new HashMap<>();

  /**
   * Creates the connections, which open with their first request.
   *
   * @param nodes each {@code host:port} or {@code id=host:port}
   * @param connector opens a connection to an address and a group
   * @param frozen the addresses for which {@link #read} does not wait again
   */
  public HostConnections(
      List<String> nodes, BiFunction<String, String, RaftAdmin> connector, FrozenNodes frozen) {
    this.nodes = nodes;
    this.connector = connector;
    this.frozen = frozen;
  }

  /** Asks all hosts for their groups. Throws if no host responds. */
  public HostsView read() {
    return read(nodes);
  }

  /** Like {@link #read()}, for other items than those of the constructor. */
  public HostsView read(List<String> others) {
    return HostsView.read(others, node -> frozen.ask(HostsView.address(node), () -> groups(node)));
  }

  /** A host without groups reports no id, so it must confirm the one that the user has given. */
  CompletableFuture<List<GroupSummary>> groups(String node) {
    RaftAdmin host = host(HostsView.address(node));
    NodeId given = HostsView.givenId(node);
    return host.groups()
        .thenCompose(groups ->
            groups.isEmpty() && given != null
                ? host.onlyAt(given).groups()
                : CompletableFuture.completedFuture(groups));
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
