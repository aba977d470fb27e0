package io.balsa.raft.benchmarks;

import io.balsa.raft.RaftNode;
import io.balsa.raft.model.Role;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Scanner;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/**
 * Runs a member of the {@link StoreBenchmark}. It responds to each request on the standard input
 * with a number, and shuts down when the input ends.
 *
 * <p>Arguments: {@code ID=ADDRESS DIRECTORY SUBJECT MEMBER...}.
 */
public final class StoreMember {
  /** The first word of a line. The seconds follow after each request that writes. */
  enum Request {
    /** Waits until this member has caught up, and returns the number of its entries. */
    READY,
    /**
     * Grows to the number of entries after the seconds, and overwrites entries for the rest of the
     * time.
     */
    FILL,
    /** The writes per second with a fixed number in flight. */
    THROUGHPUT,
    /** Writes at a fixed rate while a thread scans all entries, and returns the number of scans. */
    SCANS,
    /** Writes at a fixed rate, with a snapshot halfway, and returns the median latency. */
    MEDIAN_NANOS,
    /** The longest write of the latest request with a fixed rate. */
    LONGEST_NANOS,
    /** The duration of a call of {@code snapshot()}. */
    PAUSE_NANOS,
    LIVE_BYTES
  }

  static final int OUTSTANDING = 64;
  static final int RATE = 500;

  private static final int OUTSTANDING_IN_FILL = 512;
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
  private static final String VALUE = "v".repeat(64);

  private final RaftNode<Store> node;
  private final SplittableRandom random = new SplittableRandom(1);
  private final Histogram latencies = new ConcurrentHistogram(3);
  private int entries;
  private int created;
  private int checksum; // keeps the JIT from dropping the work of a scan

  private StoreMember(RaftNode<Store> node) {
    this.node = node;
  }

  /**
   * Runs the member.
   *
   * @param args see the class
   * @throws IOException if storage or network fail
   */
  public static void main(String[] args) throws IOException {
    String[] idAndAddress = args[0].split("=");
    try (RaftNode<Store> node =
        RaftNode.builder(idAndAddress[0], Store.Subject.valueOf(args[2]).factory.get())
            .members(List.of(args).subList(3, args.length))
            .storage(FileStorage.open(Path.of(args[1])))
            .transport(NettyTransport.insecure(idAndAddress[1]))
            .requestTimeout(ProcessCluster.TIMEOUT)
            .start()) {
      StoreMember member = new StoreMember(node);
      Scanner input = new Scanner(System.in, StandardCharsets.UTF_8);
      while (input.hasNext()) {
        System.out.println(member.respond(input));
      }
    }
  }

  private long respond(Scanner input) {
    return switch (Request.valueOf(input.next())) {
      case READY -> node.read(Store::size).join();
      case FILL -> fill(input.nextInt(), input.nextInt());
      case THROUGHPUT -> throughput(input.nextInt());
      case SCANS -> writeDuringScans(input.nextInt());
      case MEDIAN_NANOS -> writeAtFixedRate(input.nextInt(), node::snapshot);
      case LONGEST_NANOS -> latencies.getMaxValue();
      case PAUSE_NANOS -> node.read(StoreMember::pauseNanos).join();
      case LIVE_BYTES -> new ResourceProbe().liveBytes();
    };
  }

  private static long pauseNanos(Store store) {
    long start = System.nanoTime();
    store.snapshot();
    return System.nanoTime() - start;
  }

  private void lead() {
    if (node.status().role() != Role.LEADER) {
      node.transferLeadership(node.status().id().value()).join();
    }
  }

  /** Creates the next entry, or overwrites a random one once all exist. */
  private CompletableFuture<?> write() {
    int number = created < entries ? created++ : random.nextInt(entries);
    return Store.CODEC.send(new Store.Put("user-" + (100_000_000 + number), VALUE), node::propose);
  }

  private long fill(int seconds, int entries) {
    lead();
    this.entries = entries;
    created = node.read(Store::size).join();
    for (int i = 0; i < seconds || created < entries; i++) {
      ClosedLoop.run(this::write, OUTSTANDING_IN_FILL, 1);
    }
    node.snapshot().join(); // the first one loads classes
    return created;
  }

  private long throughput(int seconds) {
    lead();
    return ClosedLoop.run(this::write, OUTSTANDING, seconds) / seconds;
  }

  private long writeDuringScans(int seconds) {
    AtomicBoolean isDone = new AtomicBoolean();
    CompletableFuture<Long> scans =
        CompletableFuture.supplyAsync(() -> scanUntil(isDone), Thread.ofPlatform().daemon()::start);
    writeAtFixedRate(seconds, () -> CompletableFuture.completedFuture(null));
    isDone.set(true);
    return scans.join();
  }

  private long scanUntil(AtomicBoolean isDone) {
    long scans = 0;
    for (; !isDone.get(); scans++) {
      node.read(Store::view)
          .join()
          .forEach((key, row) -> checksum += key.hashCode() + row.hashCode());
    }
    return scans;
  }

  /** Latency counts from the planned time, so a pause shows in each write that it has delayed. */
  private long writeAtFixedRate(int seconds, Supplier<CompletableFuture<?>> halfway) {
    lead();
    latencies.reset();
    int writes = seconds * RATE;
    List<CompletableFuture<?>> requests = new ArrayList<>();
    long start = System.nanoTime();
    for (int i = 0; i < writes; i++) {
      long planned = start + i * SECOND / RATE;
      while (System.nanoTime() < planned) {
        LockSupport.parkNanos(planned - System.nanoTime());
      }
      requests.add(write().thenRun(() -> latencies.recordValue(System.nanoTime() - planned)));
      if (i == writes / 2) {
        requests.add(halfway.get());
      }
    }
    requests.forEach(CompletableFuture::join);
    return latencies.getValueAtPercentile(50);
  }
}
