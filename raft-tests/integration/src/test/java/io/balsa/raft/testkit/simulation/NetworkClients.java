package io.balsa.raft.testkit.simulation;

import io.balsa.raft.NotExecutedException;
import io.balsa.raft.ReadToken;
import io.balsa.raft.Staleness;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.client.SimulatedClient;
import io.balsa.raft.internal.protocol.ClientRequest;
import io.balsa.raft.internal.protocol.ClientResponse;
import io.balsa.raft.testkit.schedule.DurationDistribution;
import io.balsa.raft.testkit.schedule.RunParameters;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Processes that use a {@link RaftClient}. They send requests of {@link Registers}, and also read
 * the index of the latest command in all other ways.
 *
 * <ul>
 *   <li>A connection belongs to one process of a node. It loses no message before its end.
 *   <li>A connection can break at any message, or become silent.
 *   <li>In half of the seeds, the clients cannot reach one of the nodes. The others forward the
 *       requests if that node leads.
 * </ul>
 */
final class NetworkClients implements RemoteClients, SimulatedClient.World {
  private static final Duration PAUSE = Duration.ofMillis(300);

  private final SimulatedCluster<?> cluster;
  private final SplittableRandom random;
  private final Registers workload;
  private final List<RaftClient> clients = new ArrayList<>();
  private final @Nullable SimulatedHost<?> unreachable;
  private boolean isClosed;

  NetworkClients(SimulatedCluster<?> cluster, Registers workload) {
    this.cluster = cluster;
    this.workload = workload;
    random = cluster.random().split();
    int hidden = random.nextInt(2 * cluster.hosts().size());
    boolean isHidden = hidden > 0 && hidden < cluster.hosts().size(); // not the only one
    unreachable = isHidden ? cluster.hosts().get(hidden) : null;
    List<String> addresses = cluster.hosts().stream().map(host -> host.id() + ":1").toList();
    Duration timeout = cluster.parameters().electionTimeout().multipliedBy(10);
    int partBytes = cluster.parameters().limits().commandBytes() / 2;
    for (boolean readsFromFollowers : new boolean[] {false, true}) {
      Duration session = Duration.ofSeconds(random.nextInt(1, 20));
      RaftClient client =
          SimulatedClient.open(
              this, random.split(), addresses, readsFromFollowers, timeout, session, partBytes);
      clients.add(client);
      after(PAUSE, () -> readNext(client, 0));
    }
  }

  @Override
  public CompletableFuture<?> execute(Object input) {
    RaftClient client = clients.get(random.nextInt(clients.size()));
    return workload.execute(client, (Registers.Request) input);
  }

  @Override
  public void close() {
    isClosed = true;
    clients.forEach(RaftClient::close);
  }

  // ---- reads

  /**
   * Reads the index of the latest command.
   *
   * @param seen the highest index that this client has read
   */
  private void readNext(RaftClient client, long seen) {
    if (isClosed) {
      return;
    }
    ReadToken token = client.token();
    byte[] any = ByteBuffer.allocate(Long.BYTES).putLong(-1).array();
    byte[] later = ByteBuffer.allocate(Long.BYTES).putLong(seen).array();
    switch (random.nextInt(4)) {
      case 0 -> {
        boolean byLease = cluster.parameters().leaseReads() && random.nextBoolean();
        CompletableFuture<byte[]> latest = byLease ? client.leaseRead(any) : client.read(any);
        check(client, seen, latest, index -> index >= seen);
      }
      case 1 -> check(client, seen, client.readAfter(token, any), index -> index >= seen);
      case 2 ->
          check(client, seen, client.readWhen(StaleReaders.TOPIC, later), index -> index > seen);
      default ->
          check(
              client,
              seen,
              client.staleRead(Staleness.any(), any).thenApply(read -> read.value()),
              index -> true);
    }
  }

  private void check(
      RaftClient client, long seen, CompletableFuture<byte[]> read, LongPredicate isValid) {
    read.whenComplete((value, failure) -> {
      long index = value == null ? seen : ByteBuffer.wrap(value).getLong();
      Throwable cause = failure instanceof CompletionException e ? e.getCause() : failure;
      if (cause == null && !isValid.test(index)) {
        fail("a remote client has read index " + index + " after " + seen);
      } else if (cause != null && !(cause instanceof NotExecutedException) && !isClosed) {
        fail("a read of a remote client failed: " + cause);
      }
      after(PAUSE, () -> readNext(client, Math.max(seen, index)));
    });
  }

  private void fail(String description) {
    cluster.fail(new AssertionError(description));
  }

  // ---- the network

  @Override
  public long now() {
    return cluster.timeline().now();
  }

  @Override
  public void after(Duration delay, Runnable task) {
    cluster.timeline().after(delay.toNanos(), task);
  }

  @Override
  public SimulatedClient.Connection connect(
      String address, Runnable connected, Consumer<String> disconnected) {
    SimulatedHost<?> host =
        cluster.hosts().stream()
            .filter(each -> address.equals(each.id() + ":1"))
            .findAny()
            .orElseThrow();
    Connection connection = new Connection(host, disconnected);
    connection.deliver(connected);
    return connection;
  }

  private final class Connection implements SimulatedClient.Connection {
    private final SimulatedHost<?> host;
    private final SimulatedProcess<?> process;
    private final Consumer<String> disconnected;

    /** Whether packets are lost, although the connection looks open. */
    private final boolean isSilent;

    private long lastArrival;
    private boolean isClosed;

    Connection(SimulatedHost<?> host, Consumer<String> disconnected) {
      this.host = host;
      this.process = host.processOrNull();
      this.disconnected = disconnected;
      isSilent = random.nextDouble() < cluster.parameters().messageLoss();
    }

    /** Runs an action at the other end, in the order of the calls. */
    void deliver(Runnable action) {
      if (isSilent) {
        return;
      }
      RunParameters parameters = cluster.parameters();
      long delay =
          DurationDistribution.draw(
              random, parameters.messageDelay(), parameters.messageDelayTail());
      lastArrival = Math.max(lastArrival, now() + delay);
      boolean breaks = random.nextDouble() < parameters.messageLoss() / 10;
      cluster
          .timeline()
          .at(
              lastArrival,
              () -> {
                boolean isUp =
                    process != null && host.processOrNull() == process && host != unreachable;
                if (!isUp || !process.hasNode() || breaks) {
                  breakOff();
                } else if (!isClosed) {
                  action.run();
                }
              });
    }

    private void breakOff() {
      if (!isClosed) {
        isClosed = true;
        disconnected.accept("connection reset");
      }
    }

    @Override
    public void send(ClientRequest request, Consumer<ClientResponse> reply) {
      deliver(() ->
          cluster
              .network()
              .request(host.id(), request, response -> deliver(() -> reply.accept(response))));
    }

    @Override
    public void close() {
      isClosed = true;
    }
  }
}
