package io.balsa.raft.examples.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cli.Balsa;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.examples.common.Outcome;
import io.balsa.raft.examples.counter.CounterNode;
import io.balsa.raft.examples.counter.PublishedCounter;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The runbook for an upgrade: each node restarts when {@code balsa can-stop} permits it. */
class RollingRestartIT {
  private static final int CLIENTS = 2;

  /** Leaves the processors to the nodes that start. */
  private static final long PAUSE_NANOS = 20_000_000;

  @TempDir private Path directory;
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();
  private final AtomicLong increments = new AtomicLong();
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean closed;

  private interface Client {
    void run() throws Exception;
  }

  private void start(Client client) {
    Thread thread =
        new Thread(() -> {
          try {
            client.run();
          } catch (Exception e) {
            failures.add(e.toString());
          }
        });
    threads.add(thread);
    thread.start();
  }

  @Test
  void noRequestFails() throws Exception {
    Path options = directory.resolve("options"); // each node reads this file at startup
    Files.writeString(options, "--bootstrap-until=9999-12-31");
    try (Cluster cluster =
        TestClusters.configure(
            CounterNode.class, directory, "--election-timeout=10000", "@" + options)) {
      cluster.start();
      Files.writeString(options, "--bootstrap-until=2020-01-01");
      String[] addresses =
          cluster.nodes().stream().map(n -> n.config().raftAddress()).toArray(String[]::new);
      try (RaftClient client =
          RaftClient.builder(addresses).insecure().requestTimeout(Await.LIMIT).open()) {
        for (int i = 0; i < CLIENTS; i++) {
          int first = i;
          start(() -> useRaftClient(client));
          start(() -> useHttp(cluster, first));
        }
        String nodes = "--nodes=" + String.join(",", addresses);
        for (int i = 0; i < Cluster.SIZE; i++) {
          NodeProcess node = cluster.nodes().get(i);
          assertThat(canStop(node, nodes, "--wait=120")).startsWith("yes");
          node.close();
          cluster.start(node);
          NodeProcess next = cluster.nodes().get((i + 1) % Cluster.SIZE);
          assertThat(canStop(next, nodes, "--wait=0")).startsWith("no");
        }
        closed = true;
        Threads.join(threads);
        assertThat(failures).isEmpty();
        assertThat(cluster.counter(cluster.nodes().get(0)).get())
            .isEqualTo(new Outcome.Executed<>(increments.get()));
      } finally {
        closed = true;
        Threads.join(threads);
      }
    }
  }

  private static String canStop(NodeProcess node, String... options) {
    List<String> arguments = new ArrayList<>(List.of("can-stop", node.id()));
    arguments.addAll(List.of(options));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    PrintStream printer = new PrintStream(out, true, StandardCharsets.UTF_8);
    Balsa.run(printer, printer, arguments.toArray(String[]::new));
    return out.toString(StandardCharsets.UTF_8);
  }

  private void useRaftClient(RaftClient client) {
    while (!closed) {
      client.propose(PublishedCounter.bytes(1)).join();
      increments.incrementAndGet();
      client.read(PublishedCounter.QUERY).join();
      LockSupport.parkNanos(PAUSE_NANOS);
    }
  }

  /** Uses one node until it refuses a request, and then the next one. */
  private void useHttp(Cluster cluster, int first) throws InterruptedException {
    for (int turn = first; !closed; ) {
      NodeProcess node = cluster.nodes().get(turn % Cluster.SIZE);
      Outcome<Long> outcome = cluster.counter(node).increment(1);
      if (outcome instanceof Outcome.Executed) {
        increments.incrementAndGet();
        LockSupport.parkNanos(PAUSE_NANOS);
      } else if (outcome instanceof Outcome.NotExecuted<Long> refused
          && refused.reason().startsWith("not executed")) {
        turn++;
      } else {
        failures.add(node.id() + ": " + outcome);
        turn++;
      }
    }
  }
}
