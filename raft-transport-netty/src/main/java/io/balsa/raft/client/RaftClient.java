package io.balsa.raft.client;

import io.balsa.raft.ClosedException;
import io.balsa.raft.NotExecutedException;
import io.balsa.raft.ReadToken;
import io.balsa.raft.Session;
import io.balsa.raft.SessionLostException;
import io.balsa.raft.StaleRead;
import io.balsa.raft.Staleness;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.spi.ClientRequest;
import io.balsa.raft.spi.ClientResponse;
import io.balsa.raft.spi.Limits;
import io.balsa.raft.spi.ProcessSessions;
import io.balsa.raft.spi.RequestClock;
import io.balsa.raft.spi.RequestLimits;
import io.balsa.raft.spi.ServiceFuture;
import io.balsa.raft.transport.netty.Tls;
import io.balsa.raft.transport.netty.codec.ClientMessage;
import io.balsa.raft.transport.netty.codec.HostPort;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A client of a cluster, for programs that do not run a node themselves. A client needs the
 * addresses of some nodes. The client finds the leader by itself, also after a change of the leader
 * or the members.
 *
 * <p>The cluster executes each command at most once, even if the client sends the command several
 * times. The first proposal opens a session with the cluster (dissertation section 6.3), in which
 * the cluster recognizes repeated commands. The session survives changes of the leader and restarts
 * of the whole cluster. The client loses the session if the cluster receives nothing from the
 * client for longer than {@link Builder#sessionTimeout}, or if another cluster runs at the same
 * addresses. The commands in flight then fail with a {@link SessionLostException}, and the next
 * command opens another session.
 *
 * <p>Thread-safe. Only {@link #close} blocks, for a few seconds at most. Every future completes
 * within the timeout of its request: that of {@link #withTimeout} or {@link
 * Builder#requestTimeout}. A callback that blocks delays the callbacks of other futures by up to
 * half a second, so run long tasks on a separate executor.
 */
public final class RaftClient implements AutoCloseable {
  private static final int MAX_QUERY = 4 << 20;

  /** Any state is younger. Longer durations do not fit into a message. */
  private static final Duration MAX_AGE = Duration.ofDays(100_000);

  private final ClientGroups groups;
  private final GroupClient group;
  private final RequestClock clock;

  /** Creates a client of one of its groups. The clock has the timeout of the requests. */
  RaftClient(ClientGroups groups, GroupClient group, RequestClock clock) {
    this.groups = groups;
    this.group = group;
    this.clock = clock;
  }

  /**
   * Returns an object for the same client, whose requests have the given timeout:
   *
   * <pre>{@code
   * client.withTimeout(Duration.ofSeconds(2)).propose(command);
   * }</pre>
   *
   * <p>The call is cheap, and the new object needs no {@link #close}: to close it closes this
   * client.
   *
   * @param requestTimeout positive, at most 7 days
   * @return an object with all methods of this client
   * @throws IllegalArgumentException if the timeout is out of range
   */
  public RaftClient withTimeout(Duration requestTimeout) {
    return new RaftClient(
        groups, group, new RequestClock(clock.nanoTime(), RequestClock.check(requestTimeout)));
  }

  /**
   * Returns an object for another group on the same nodes, for example for a shard:
   *
   * <pre>{@code
   * client.group("orders-17").propose(command);
   * }</pre>
   *
   * <p>The client finds the leader of each group. All groups share the thread, the limits and one
   * connection to each host, but an overloaded group leaves a quarter of the memory to the others.
   * The new object needs no {@link #close}: to close it closes this client. The client keeps a few
   * kilobytes for each name until then.
   *
   * @param name the name of the group, 1 to 255 bytes in UTF-8
   * @return an object with all methods of this client, always for the same session of the group
   * @throws IllegalArgumentException if the name is empty or too long
   * @throws IllegalStateException if the client is closed
   */
  public RaftClient group(String name) {
    if (!isOpen() && !groups.groups().containsKey(name)) {
      throw new IllegalStateException(groups.thread().failure());
    }
    return new RaftClient(groups, groups.group(ClientMessage.checkGroup(name)), clock);
  }

  /**
   * Returns a builder for a client.
   *
   * @param addresses {@code host:port} of one or more nodes. The client must reach one of these
   *     nodes first, so name several.
   * @return the builder
   * @throws IllegalArgumentException if there is no address, or an address is not {@code host:port}
   */
  public static Builder builder(String... addresses) {
    return new Builder(List.of(addresses));
  }

  /**
   * Proposes a command. The cluster may execute concurrent commands in any order.
   *
   * @param command 0 bytes to 64 MiB; nodes with a heap below 1 GiB accept less. The array is
   *     copied.
   * @return a future that completes with the state machine's response once the command has been
   *     committed and applied. The future fails with:
   *     <ul>
   *       <li>{@link NotExecutedException} – the command was not executed and will not be. There
   *           was no leader within the time limit, the nodes or this client are overloaded, or the
   *           client is not authorized to write.
   *       <li>{@link io.balsa.raft.OutcomeUnknownException} – the command was sent, and no response
   *           arrived within the time limit. The cluster may have executed the command once, or may
   *           execute it later.
   *       <li>{@link SessionLostException} – the client has lost its session. The cluster may have
   *           executed the command once. Check the state before you propose the command again
   *       <li>{@link io.balsa.raft.ResponseLostException} – the command was executed, but its
   *           response is no longer available
   *       <li>{@link ClosedException} – the client was closed before it sent the command
   *     </ul>
   *
   * @throws IllegalArgumentException if the command is larger than 64 MiB
   */
  public CompletableFuture<byte[]> propose(byte[] command) {
    return group.sessions().propose(command, clock.deadline());
  }

  /**
   * Opens a session of its own, which ends independently of the session of this client. Use this
   * method if the state machine must learn when this process ends, for example to release its
   * locks.
   *
   * @param sessionTimeout the cluster ends the session after this time without a keep-alive from
   *     this client: 1 second to 7 days, usually 1 minute. The session timeout does not run while
   *     the cluster has no leader.
   * @return the session, whose {@link Session#onEnd} reports the end at most 250 ms late. The
   *     future fails with:
   *     <ul>
   *       <li>{@link NotExecutedException} – the cluster did not open the session within the time
   *           limit, or refused to open it
   *       <li>{@link ClosedException} – the client was closed
   *     </ul>
   *
   * @throws IllegalArgumentException if the session timeout is out of range
   */
  public CompletableFuture<Session> openSession(Duration sessionTimeout) {
    return ServiceFuture.forService(
        group.sessions().open(sessionTimeout, clock.deadline()), groups.thread().callbacks());
  }

  /**
   * Queries the state machine (linearizable, dissertation section 6.4). The result of a query
   * reflects every command that completed before this call. A query writes nothing to the log and
   * needs no session.
   *
   * @param query the argument of {@link io.balsa.raft.StateMachine#query}, at most 4 MiB. The array
   *     is copied.
   * @return a future that completes with the result of the query. The future fails with:
   *     <ul>
   *       <li>{@link NotExecutedException} – no leader responded within the time limit, the nodes
   *           or this client are overloaded, the client is not authorized to read, or the state
   *           machine threw an exception
   *       <li>{@link ClosedException} – the client was closed
   *     </ul>
   *
   * @throws IllegalArgumentException if the query is larger than 4 MiB
   */
  public CompletableFuture<byte[]> read(byte[] query) {
    return read(new ClientRequest.Latest(), query, ClientResponse.Value::value);
  }

  /**
   * Queries the latest state like {@link #read(byte[])}, but while the leader has a lease, it asks
   * no other node. Read the conditions of {@link io.balsa.raft.RaftNode#leaseRead} first: the
   * result depends on the clocks of the nodes, and each failover of the cluster takes longer.
   *
   * @param query see {@link #read(byte[])}
   * @return see {@link #read(byte[])}
   * @throws IllegalArgumentException if the query is larger than 4 MiB
   */
  public CompletableFuture<byte[]> leaseRead(byte[] query) {
    return read(new ClientRequest.Leased(), query, ClientResponse.Value::value);
  }

  /**
   * Queries the state of the node that the client is connected to, which may be stale within a
   * limit. The client is connected to the leader, unless you call {@link
   * Builder#readFromFollowers}. While the state is within the limit, the node asks no other node.
   *
   * @param bound how old the state may be when the node executes the query
   * @param query see {@link #read(byte[])}
   * @return the result and its age, which includes the time since this call. The future fails as
   *     that of {@link #read(byte[])}.
   * @throws IllegalArgumentException if the query is larger than 4 MiB
   */
  public CompletableFuture<StaleRead<byte[]>> staleRead(Staleness bound, byte[] query) {
    Duration maxAge = bound.maxAge();
    long start = clock.now();
    return read(
        maxAge == null
            ? new ClientRequest.MaxEntries(bound.maxEntries())
            : new ClientRequest.MaxAge(maxAge.compareTo(MAX_AGE) < 0 ? maxAge : MAX_AGE),
        query,
        value -> staleRead(value, clock.now() - start));
  }

  private static StaleRead<byte[]> staleRead(ClientResponse.Value read, long nanosSinceCall) {
    Duration age =
        read.ageMicros() < 0
            ? null
            : Duration.of(read.ageMicros(), ChronoUnit.MICROS).plusNanos(nanosSinceCall);
    return new StaleRead<>(read.value(), read.index(), age, read.entries());
  }

  /**
   * Returns a token for the latest state that this client has seen in the results of its commands
   * and queries. A {@code readAfter} with this token, of any client or node, sees at least the same
   * state.
   *
   * <p>The token does not cover a request that has failed, even if it was executed.
   *
   * @return a token, which is valid on all nodes of the cluster
   */
  public ReadToken token() {
    return group.token();
  }

  /**
   * Queries the state of the node that the client is connected to, as soon as it is at least as
   * recent as the state that the token identifies. The node asks no other node. See {@link
   * Builder#readFromFollowers}.
   *
   * @param token a token of any client or node of this cluster
   * @param query see {@link #read(byte[])}
   * @return a future that completes with the result of the query. The future fails as that of
   *     {@link #read(byte[])}, and with a {@link NotExecutedException} if the token belongs to
   *     another cluster.
   * @throws IllegalArgumentException if the query is larger than 4 MiB
   */
  public CompletableFuture<byte[]> readAfter(ReadToken token, byte[] query) {
    return read(
        new ClientRequest.After(token.clusterId(), token.index()),
        query,
        ClientResponse.Value::value);
  }

  /**
   * Waits until a query has a result. The cluster first runs the query like {@link #read(byte[])}.
   * While {@link io.balsa.raft.StateMachine#query} returns null, the query runs again when a
   * command has {@linkplain io.balsa.raft.CommandContext#changed changed} the topic.
   *
   * <p>A query counts towards the limits until its result or its timeout, even if its future is
   * cancelled. So choose a short timeout if callers often give up.
   *
   * @param topic names the part of the state that the query reads. The state machine chooses the
   *     names.
   * @param query the argument of {@code StateMachine.query}. The query and the topic have at most 2
   *     KiB together. The array is copied.
   * @return a future that completes with the first result that is not null. The future fails as
   *     that of {@link #read(byte[])}, and with a {@link NotExecutedException} if the query had no
   *     result within the time limit, if another cluster has replaced this one, or if too many
   *     queries wait: 16,384 on the node, or half of them from this client.
   * @throws IllegalArgumentException if the query and the topic are larger than 2 KiB
   */
  public CompletableFuture<byte[]> readWhen(String topic, byte[] query) {
    byte[] name = topic.getBytes(StandardCharsets.UTF_8);
    int bytes = name.length + query.length;
    checkSize("waiting query and its topic", bytes, ClientRequest.Read.MAX_WAITING_BYTES);
    return read(new ClientRequest.Awaited(name, 0), query, ClientResponse.Value::value);
  }

  /**
   * Returns the leader, the members and the active version of the state machine, as known to the
   * node that the client reaches first. A status request also works while the cluster has no
   * leader.
   *
   * @return a future that completes with the status. The future fails with {@link
   *     NotExecutedException} if no node responds within the time limit, or with {@link
   *     ClosedException} if the client is closed.
   */
  public CompletableFuture<ClusterStatus> status() {
    return execute(
        new ClientRequest.Status(), response -> status((ClientResponse.Status) response), () -> {});
  }

  private static ClusterStatus status(ClientResponse.Status status) {
    List<Member> members = status.configuration().members();
    NodeId leader = status.leader();
    return new ClusterStatusRecord(
        leader == null ? null : status.configuration().member(leader), members, status.version());
  }

  /**
   * Checks that a version of the state machine is active. Call this method before you propose a
   * command that earlier versions do not know. One successful check is enough, because the active
   * version never goes back, unless a backup is restored:
   *
   * <pre>{@code
   * client.requireVersion(2).thenCompose(active -> client.propose(command));
   * }</pre>
   *
   * @param version the first version that knows the command
   * @return a future that completes if the version is active. The future fails with {@link
   *     NotExecutedException} if the version is not active, usually because a node has not been
   *     upgraded yet. The future also fails as {@link #status()} does.
   */
  public CompletableFuture<Void> requireVersion(int version) {
    return status()
        .thenAccept(
            status -> {
              if (status.version() < version) {
                throw new NotExecutedException(
                    "version %d of the state machine is not active: the cluster uses version %d"
                        .formatted(version, status.version()));
              }
            });
  }

  private static void checkSize(String what, int bytes, int most) {
    if (bytes > most) {
      throw new IllegalArgumentException(
          "%s must have at most %d bytes: %d".formatted(what, most, bytes));
    }
  }

  private <T> CompletableFuture<T> read(
      ClientRequest.Consistency consistency,
      byte[] query,
      Function<ClientResponse.Value, T> result) {
    checkSize("query", query.length, MAX_QUERY);
    byte[] copy;
    try {
      copy = group.limits().copy(query);
    } catch (NotExecutedException refusal) {
      group.onFailed(refusal);
      return CompletableFuture.failedFuture(refusal);
    }
    return execute(
        new ClientRequest.Read(copy, consistency),
        response -> result.apply((ClientResponse.Value) response),
        () -> group.limits().release(copy));
  }

  private <T> CompletableFuture<T> execute(
      ClientRequest request, Function<ClientResponse, T> result, Runnable atEnd) {
    ServiceFuture<T> future = new ServiceFuture<>(groups.thread().callbacks());
    group
        .execute(request, clock.deadline())
        .handle(
            (response, failure) -> {
              try {
                atEnd.run();
                if (failure == null) {
                  future.succeed(result.apply(response));
                } else {
                  future.fail(failure);
                }
              } catch (Throwable e) {
                future.fail(e);
              }
              return null;
            });
    return future;
  }

  /**
   * Returns whether this client accepts requests, for example for a liveness probe. The result does
   * not depend on the cluster. Thread-safe, and does not block.
   *
   * @return false after {@link #close}, or after an error such as an {@link OutOfMemoryError} has
   *     ended the client. Then restart the process.
   */
  public boolean isOpen() {
    return groups.thread().isRunning();
  }

  /**
   * Closes the session and the connection. Pending requests fail with a {@link ClosedException}, or
   * with an {@link io.balsa.raft.OutcomeUnknownException} if the cluster may have executed the
   * command. Idempotent. Blocks for a few seconds at most.
   */
  @Override
  public void close() {
    groups.close();
  }

  /**
   * Collects the settings of a client. Either {@link #tls} or {@link #insecure} is required. All
   * other settings are optional.
   */
  public static final class Builder {
    private final List<String> addresses;
    private String group = "default";
    private Duration timeout = Duration.ofSeconds(10);
    private Duration sessionTimeout = Duration.ofMinutes(1);
    private long bytesInFlight = Math.min(128L << 20, Runtime.getRuntime().maxMemory() / 8);
    private @Nullable Tls tls;
    private boolean insecure;
    private boolean readsFromFollowers;

    private Builder(List<String> addresses) {
      if (addresses.isEmpty()) {
        throw new IllegalArgumentException("no address: a client needs at least one node");
      }
      addresses.forEach(HostPort::parse);
      this.addresses = addresses;
    }

    /**
     * Sets the name of the group, which must match the name on the nodes. The default is "default".
     *
     * @param name the group, 1 to 255 bytes in UTF-8
     * @return this
     * @throws IllegalArgumentException if the name is empty or too long
     */
    public Builder group(String name) {
      group = ClientMessage.checkGroup(name);
      return this;
    }

    /**
     * Sets the time limit of all requests, unless you call {@link RaftClient#withTimeout}. The
     * default time limit is 10 seconds. If the time limit is shorter than an election, requests
     * fail during a change of the leader.
     *
     * @param limit the time limit
     * @return this
     * @throws IllegalArgumentException if the limit is not positive or exceeds 7 days
     */
    public Builder requestTimeout(Duration limit) {
      timeout = RequestClock.check(limit);
      return this;
    }

    /**
     * Sets the session timeout: the cluster ends the session when it has received nothing from this
     * client for this time. The default session timeout is 1 minute. The session timeout does not
     * run while the cluster has no leader. With a longer timeout, the session survives longer
     * network failures, but the cluster keeps the sessions of crashed clients for longer.
     *
     * @param limit 1 second to 7 days
     * @return this
     * @throws IllegalArgumentException if the limit is out of range
     */
    public Builder sessionTimeout(Duration limit) {
      sessionTimeout = ProcessSessions.checkTimeout(limit);
      return this;
    }

    /**
     * Connects to the first node that responds, in the order of the addresses, instead of to the
     * leader. This node executes all queries of this client, and forwards its commands to the
     * leader. This relieves the leader, but each command takes longer. Give the clients different
     * first addresses, for example the nearest node of each client.
     *
     * @return this
     */
    public Builder readFromFollowers() {
      readsFromFollowers = true;
      return this;
    }

    /**
     * Sets the limit for the memory of pending requests. The default limit is 128 MiB, or an eighth
     * of the heap if that is less. The memory of a request is the size of its command or query plus
     * 256 bytes. Above the limit, requests fail at once with a {@link NotExecutedException}.
     *
     * @param limit the number of bytes
     * @return this
     * @throws IllegalArgumentException if the limit is not positive
     */
    public Builder bytesInFlight(long limit) {
      if (limit <= 0) {
        throw new IllegalArgumentException("bytesInFlight must be positive: " + limit);
      }
      bytesInFlight = limit;
      return this;
    }

    /**
     * Connects with TLS. The certificate of the client must contain the name {@code
     * raft://<cluster>/client/<name>}.
     *
     * @param settings the location of the keys
     * @return this
     */
    public Builder tls(Tls settings) {
      tls = Objects.requireNonNull(settings, "settings");
      return this;
    }

    /**
     * Connects without TLS, to nodes that do not use TLS either. Traffic is not encrypted, and
     * neither side is authenticated.
     *
     * @return this
     */
    public Builder insecure() {
      insecure = true;
      return this;
    }

    /**
     * Creates the client, which connects to a node when it sends its first request.
     *
     * @return the client
     * @throws IllegalStateException if neither or both of {@link #tls} and {@link #insecure} were
     *     called, or the process can open no more files
     * @throws IOException if the keys cannot be loaded, or no socket can be opened
     */
    public RaftClient open() throws IOException {
      if (insecure == (tls != null)) {
        throw new IllegalStateException("call exactly one of tls(...) and insecure()");
      }
      RequestClock clock = new RequestClock(System::nanoTime, timeout);
      ClientGroups groups =
          new ClientGroups(
              addresses,
              readsFromFollowers,
              sessionTimeout,
              clock,
              new RequestLimits(
                  bytesInFlight, Limits.MAX_COMMAND_BYTES, ClientRequest.Propose.PART_BYTES),
              new NettyClientThread(tls),
              new ConcurrentHashMap<>());
      return new RaftClient(groups, groups.group(group), clock);
    }
  }
}
