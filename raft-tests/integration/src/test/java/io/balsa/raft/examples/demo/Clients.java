package io.balsa.raft.examples.demo;

import io.balsa.raft.examples.common.Outcome;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;

/**
 * Threads that increment and read a counter through all nodes, and record the results in a {@link
 * Ledger}.
 */
final class Clients implements AutoCloseable {
  private static final int THREADS = 3;
  private static final int READ_INTERVAL = 4;
  private static final long MAX_INCREMENT = 1L << 40;
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(3);

  private final Cluster cluster;
  private final Ledger ledger = new Ledger();
  private final List<Thread> threads = new ArrayList<>();
  private volatile NodeProcess excluded;
  private volatile boolean closed;

  private Clients(Cluster cluster) {
    this.cluster = cluster;
  }

  static Clients start(Cluster cluster) {
    Clients clients = new Clients(cluster);
    for (int i = 0; i < THREADS; i++) {
      int first = i;
      Thread thread = new Thread(() -> clients.run(first), "client-" + i);
      clients.threads.add(thread);
      thread.start();
    }
    return clients;
  }

  Ledger ledger() {
    return ledger;
  }

  private void run(int first) {
    try {
      for (int turn = first; !closed; turn++) {
        NodeProcess node = cluster.nodes().get(turn % Cluster.SIZE);
        if (node != excluded) {
          request(cluster.counter(node, REQUEST_TIMEOUT), turn % READ_INTERVAL == 0);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void request(RemoteCounter counter, boolean read) throws InterruptedException {
    if (read) {
      read(counter);
    } else {
      increment(counter);
    }
  }

  private void read(RemoteCounter counter) throws InterruptedException {
    long begin = System.nanoTime();
    if (counter.get() instanceof Outcome.Executed<Long> executed) {
      ledger.read(executed.value(), begin, System.nanoTime());
    }
  }

  private void increment(RemoteCounter counter) throws InterruptedException {
    long by = ThreadLocalRandom.current().nextLong(1, MAX_INCREMENT);
    long begin = System.nanoTime();
    Outcome<Long> outcome = counter.increment(by);
    if (outcome instanceof Outcome.Executed<Long> executed) {
      ledger.acknowledged(by, executed.value(), begin, System.nanoTime());
    } else if (outcome instanceof Outcome.Unknown) {
      ledger.unknown(by);
    } else {
      LockSupport.parkNanos(5_000_000); // the node may be down: avoid a busy loop
    }
  }

  /** Sends no further requests through a node that does not respond; null for none. */
  void exclude(NodeProcess node) {
    excluded = node;
  }

  /** Waits for this number of further acknowledged increments. */
  void awaitMore(int count) throws InterruptedException, Await.TimeoutException {
    long target = ledger.acknowledged() + count;
    Await.until(count + " more increments", () -> ledger.acknowledged() >= target);
  }

  /**
   * Returns all contradictions between the results and the final value. Close the clients first.
   */
  List<String> problems() throws InterruptedException, Await.TimeoutException {
    return ledger.problems(Await.value("equal values on all nodes", this::agreedValue));
  }

  /** Returns the value if all nodes have applied the same; a request may still be in progress. */
  private Optional<Long> agreedValue() throws IOException, InterruptedException {
    TreeSet<Long> values = new TreeSet<>();
    for (NodeProcess node : cluster.nodes()) {
      if (cluster.counter(node).get() instanceof Outcome.Executed<Long> executed) {
        values.add(executed.value());
      } else {
        return Optional.empty();
      }
      values.add(cluster.report(node).value());
    }
    return values.size() == 1 ? Optional.of(values.first()) : Optional.empty();
  }

  /** Stops all clients, after their pending requests. */
  @Override
  public void close() {
    closed = true;
    Threads.join(threads);
  }
}
