package io.balsa.raft.examples.demo;

import io.balsa.raft.examples.common.Outcome;
import io.balsa.raft.examples.kv.KeyValueCommand;
import io.balsa.raft.examples.kv.KeyValueResult;
import io.balsa.raft.examples.kv.KeyValueStore;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;

/**
 * More clients of a key-value store than it can serve. They retry immediately after a refusal.
 *
 * <ul>
 *   <li>Each client writes ascending numbers to its own key. The final value shows whether an
 *       acknowledged write was lost, or a refused one was executed.
 *   <li>A request without a response within {@link Await#LIMIT} counts as hanging.
 * </ul>
 */
final class OverloadClients implements AutoCloseable {
  static final int VALUE_BYTES = 128 << 10;

  private static final long PAUSE_NANOS = 2_000_000;

  /** The state of one client. */
  private static final class Client {
    final String key;
    volatile NodeProcess node;
    long next = 1;
    long acknowledged;
    final TreeSet<Long> unknown = new TreeSet<>();

    Client(String key) {
      this.key = key;
    }

    /**
     * Whether this can be the final value: the last acknowledged one, or any unknown one, which may
     * have been executed late.
     */
    boolean isPossible(long number) {
      return number == acknowledged || unknown.contains(number);
    }
  }

  private final Cluster cluster;
  private final List<Client> clients = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();
  private final Map<String, Integer> refusals = new TreeMap<>();
  private final List<String> hung = new ArrayList<>();
  private volatile List<NodeProcess> nodes;
  private volatile boolean closed;
  private int executed;
  private int unknown;

  private OverloadClients(Cluster cluster) {
    this.cluster = cluster;
    nodes = List.copyOf(cluster.nodes());
  }

  static OverloadClients start(Cluster cluster, int count) {
    OverloadClients created = new OverloadClients(cluster);
    for (int i = 0; i < count; i++) {
      int first = i;
      Client client = new Client("k" + i);
      created.clients.add(client);
      Thread thread = new Thread(() -> created.run(client, first), "client-" + i);
      created.threads.add(thread);
      thread.start();
    }
    return created;
  }

  /** Restricts the clients to some nodes, and waits until no request uses another one. */
  void use(List<NodeProcess> some) throws Await.TimeoutException, InterruptedException {
    nodes = List.copyOf(some);
    Await.until(
        "all clients to use these nodes",
        () -> clients.stream().allMatch(client -> some.contains(client.node)));
  }

  private void run(Client client, int first) {
    try {
      for (int turn = first; !closed; turn++) {
        List<NodeProcess> through = nodes;
        NodeProcess node = through.get(turn % through.size());
        client.node = node;
        if (!write(client, node)) {
          LockSupport.parkNanos(PAUSE_NANOS);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean write(Client client, NodeProcess node) throws InterruptedException {
    long number = client.next++;
    byte[] value = ByteBuffer.allocate(VALUE_BYTES).putLong(number).array();
    long begin = System.nanoTime();
    Outcome<KeyValueResult> outcome =
        new RemoteStore(cluster.remote(node, Await.LIMIT))
            .put(client.key, value, KeyValueCommand.ANY);
    boolean late = System.nanoTime() - begin >= Await.LIMIT.toNanos();
    synchronized (this) {
      if (late) {
        hung.add(node.id() + ": " + outcome);
      }
      if (outcome instanceof Outcome.Executed) {
        client.acknowledged = number;
        executed++;
        return true;
      } else if (outcome instanceof Outcome.NotExecuted<KeyValueResult> refused) {
        refusals.merge(refused.reason(), 1, Integer::sum);
      } else {
        client.unknown.add(number);
        unknown++;
      }
      return false;
    }
  }

  synchronized int executed() {
    return executed;
  }

  synchronized List<String> hung() {
    return List.copyOf(hung);
  }

  /** Returns the number of refusals whose reason contains this text. */
  synchronized int refused(String reason) {
    return refusals.entrySet().stream()
        .filter(refusal -> refusal.getKey().contains(reason))
        .mapToInt(Map.Entry::getValue)
        .sum();
  }

  synchronized String summary() {
    return "%d executed, %d unknown, %d hung, refused: %s"
        .formatted(executed, unknown, hung.size(), refusals);
  }

  /** Returns all keys with an impossible value. The clients must be closed. */
  List<String> problems(NodeProcess through) throws InterruptedException, Await.TimeoutException {
    List<String> problems = new ArrayList<>();
    for (Client client : clients) {
      long found = Await.value("a read", () -> number(client.key, through));
      if (!client.isPossible(found)) {
        problems.add(
            "%s has value %d; last acknowledged: %d, unknown: %s"
                .formatted(client.key, found, client.acknowledged, client.unknown));
      }
    }
    return problems;
  }

  private Optional<Long> number(String key, NodeProcess through) throws InterruptedException {
    RemoteStore store = new RemoteStore(cluster.remote(through, Await.LIMIT));
    return store.get(key) instanceof Outcome.Executed<Optional<KeyValueStore.Versioned>> executed
        ? Optional.of(
            executed.value().map(found -> ByteBuffer.wrap(found.value()).getLong()).orElse(0L))
        : Optional.empty();
  }

  /** Stops all clients, after their pending requests. */
  @Override
  public void close() {
    closed = true;
    Threads.join(threads);
  }
}
