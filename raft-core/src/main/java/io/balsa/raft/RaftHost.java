package io.balsa.raft;

import io.balsa.raft.internal.host.GroupTransport;
import io.balsa.raft.internal.host.HostEnvironment;
import io.balsa.raft.internal.host.HostLink;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.spi.BackgroundLogger;
import io.balsa.raft.spi.Environment;
import io.balsa.raft.spi.HostStorage;
import io.balsa.raft.spi.Transport;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * Runs many groups in one process, for example one for each shard of a store. All groups share a
 * port, a storage, a fixed number of threads, and four connections to each other host.
 *
 * <pre>{@code
 * RaftHost host =
 *     RaftHost.builder("h1")
 *         .storage(FileHostStorage.open(Path.of("data/h1")))
 *         .transport(NettyTransport.bind("h1:7001", tls))
 *         .start();
 * RaftNode<Orders> orders =
 *     host.group("orders-17", new Orders())
 *         .members("h1=h1:7001", "h2=h2:7001", "h3=h3:7001")
 *         .start();
 * }</pre>
 *
 * <p>Each group is a cluster of its own, with its own members, leader and log. A failure of its
 * state machine, or too many requests, affect no other group. All members of a group must run it in
 * a {@code RaftHost}.
 *
 * <p>Thread-safe.
 */
public final class RaftHost implements AutoCloseable {
  /**
   * The group of all hosts, for {@code RaftAdmin.groups}. An {@code Authorizer} must permit the
   * hosts to be peers in this group.
   */
  public static final String HOSTS = HostLink.HOSTS;

  private static final BackgroundLogger LOG = new BackgroundLogger(RaftHost.class);

  private final NodeId id;
  private final HostStorage storage;
  private final Transport transport;
  private final Duration electionTimeout;
  private final HostEnvironment environment;
  private final HostLink link;
  private final SortedMap<String, RaftNode<?>> nodes = new ConcurrentSkipListMap<>();
  private final SortedMap<String, String> failures = new ConcurrentSkipListMap<>();
  private volatile boolean closed;

  private RaftHost(NodeId id, HostStorage storage, Transport transport, Builder builder) {
    this.id = id;
    this.storage = storage;
    this.transport = transport;
    this.electionTimeout = builder.electionTimeout;
    link = new HostLink(id, transport, builder.environment, this::summaries);
    environment =
        new HostEnvironment(
            builder.environment, id.value(), transport, electionTimeout, link, this::check);
  }

  private void check() {
    nodes.values().forEach(RaftNode::watch);
  }

  /**
   * Returns a builder for a host.
   *
   * @param id the id of the host, which is the id of its node in each group: 1 to 64 letters,
   *     digits, '.', '_' or '-'
   * @return a builder
   * @throws IllegalArgumentException if the id is invalid
   */
  public static Builder builder(String id) {
    return new Builder(new NodeId(id));
  }

  /**
   * Returns the id of this host.
   *
   * @return the id, which is also that of its node in each group
   */
  public NodeId id() {
    return id;
  }

  /**
   * Returns a builder for the node of a group on this host. The host determines the storage, the
   * transport, the environment and the election timeout. The members of the group, or {@link
   * RaftNode.Builder#joinExistingCluster}, are required.
   *
   * @param name the name of the group: 1 to 64 letters, digits, '.', '_' or '-'
   * @param stateMachine the state machine in its initial state
   * @param <M> the type of the state machine
   * @return the builder. Its node can be closed before the host.
   * @throws IllegalArgumentException if the name is invalid
   * @throws IOException if the storage fails
   */
  public <M extends StateMachine> RaftNode.Builder<M> group(String name, M stateMachine)
      throws IOException {
    return RaftNode.builder(id.value(), stateMachine)
        .group(name)
        .storage(storage.group(name))
        .transport(new GroupTransport(link, environment, () -> removeClosed(name)))
        .electionTimeout(electionTimeout)
        .environment(environment)
        .host(this);
  }

  /** After a failure of the storage, the next node can start while the old one still closes. */
  private void removeClosed(String group) {
    nodes.computeIfPresent(group, (name, node) -> node.isClosing() ? null : node);
  }

  /** Closes a node that has started while the host was closed: it has no threads. */
  void started(String group, RaftNode<?> node) {
    nodes.put(group, node);
    failures.remove(group);
    if (closed) {
      node.close();
    }
  }

  /** Keeps the reason for operators, unless another node of the group runs. */
  void failedToStart(String group, Throwable cause) {
    if (!nodes.containsKey(group)) {
      failures.put(
          group,
          "the group did not start: " + Objects.toString(cause.getMessage(), cause.toString()));
    }
  }

  /**
   * Returns the nodes of the open groups.
   *
   * @return the nodes by the names of their groups, sorted
   */
  public SortedMap<String, RaftNode<?>> groups() {
    return copyOf(nodes);
  }

  /**
   * Returns the groups whose latest start has failed, for example because their data is corrupt. A
   * successful start or {@link #delete} removes a group from the result.
   *
   * @return the reasons by the names of the groups, sorted
   */
  public SortedMap<String, String> failedGroups() {
    return copyOf(failures);
  }

  /** The constructor of {@link TreeMap} fails if a sorted map shrinks during the copy. */
  private static <V> SortedMap<String, V> copyOf(Map<String, V> changing) {
    SortedMap<String, V> copy = new TreeMap<>();
    changing.forEach(copy::put);
    return Collections.unmodifiableSortedMap(copy);
  }

  private List<GroupSummary> summaries() {
    Map<String, GroupSummary> summaries = new LinkedHashMap<>();
    failures.forEach((name, reason) -> summaries.put(name, GroupSummary.failed(name, id, reason)));
    nodes.forEach(
        (name, node) -> summaries.put(name, GroupSummary.of(name, node, link.missingNodes(name))));
    return List.copyOf(summaries.values());
  }

  /**
   * Closes a group on this host, and deletes its data. To end the whole group, delete it on all its
   * hosts. To keep the group on the other hosts, first remove this host from its members.
   *
   * @param group the name of the group; the call has no effect if the group does not exist
   * @throws IOException if the storage fails, for example on a full disk. A part of the data can
   *     remain until the next call
   */
  public void delete(String group) throws IOException {
    RaftNode<?> node = nodes.get(group);
    if (node != null) {
      node.close();
    }
    storage.delete(group);
    failures.remove(group);
  }

  /**
   * Closes all groups, then the transport and the storage. The groups transfer their leaderships at
   * the same time, which takes up to an election timeout. A disk that hangs delays the end by some
   * seconds. If it hangs in the last step of a snapshot, the call waits until the disk responds.
   * Idempotent.
   */
  @Override
  public void close() {
    closed = true;
    List<CompletableFuture<Void>> drained = nodes.values().stream().map(RaftNode::drain).toList();
    environment.await(
        CompletableFuture.allOf(drained.toArray(new CompletableFuture<?>[0])), electionTimeout);
    drained.forEach(future -> future.complete(null)); // the groups have waited enough
    List<RaftNode<?>> open = List.copyOf(nodes.values());
    open.forEach(RaftNode::endLoop); // so that no group waits for the listeners of another
    open.forEach(RaftNode::close);
    link.close();
    environment.close();
    close(transport);
    environment.attempt(() -> close(storage)); // its disk may hang
  }

  private static void close(AutoCloseable part) {
    try {
      part.close();
    } catch (Exception e) {
      LOG.warn("could not close the storage or the transport of a host: {}", e.toString());
    }
  }

  /** Collects the settings of a host. The storage and the transport are required. */
  public static final class Builder {
    private final NodeId id;
    private @Nullable HostStorage storage;
    private @Nullable Transport transport;
    private Duration electionTimeout = Duration.ofSeconds(1);
    private Environment environment = Environment.system();

    private Builder(NodeId id) {
      this.id = id;
    }

    /**
     * Sets the storage of all groups. The host closes it.
     *
     * @param storage for example a {@code FileHostStorage}
     * @return this
     */
    public Builder storage(HostStorage storage) {
      this.storage = Objects.requireNonNull(storage, "storage");
      return this;
    }

    /**
     * Sets the transport to the other hosts and to clients. The host closes it.
     *
     * @param transport for example a {@code NettyTransport}
     * @return this
     */
    public Builder transport(Transport transport) {
      this.transport = Objects.requireNonNull(transport, "transport");
      return this;
    }

    /**
     * Sets the election timeout of all groups; see {@link RaftNode.Builder#electionTimeout}.
     *
     * @param timeout 50 milliseconds to 10 minutes, default 1 second, the same on all hosts
     * @return this
     * @throws IllegalArgumentException if the timeout is out of range
     */
    public Builder electionTimeout(Duration timeout) {
      electionTimeout = RaftNode.Builder.checkElectionTimeout(timeout);
      return this;
    }

    /**
     * Sets the source of threads, time and randomness, for simulations.
     *
     * @param environment default {@link Environment#system()}
     * @return this
     */
    public Builder environment(Environment environment) {
      this.environment = Objects.requireNonNull(environment, "environment");
      return this;
    }

    /**
     * Starts the host, without a group.
     *
     * @return the running host
     * @throws IllegalStateException if the storage or the transport is missing
     */
    public RaftHost start() {
      try {
        if (storage == null || transport == null) {
          throw new IllegalStateException(
              "host %s: %s(...) is missing"
                  .formatted(id, storage == null ? "storage" : "transport"));
        }
        return new RaftHost(id, storage, transport, this);
      } catch (Throwable e) {
        RaftNode.Builder.closeAfter(e, storage);
        RaftNode.Builder.closeAfter(e, transport);
        throw e;
      }
    }
  }
}
