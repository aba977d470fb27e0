package io.balsa.raft.benchmarks;

import io.balsa.raft.RaftGroup;
import io.balsa.raft.RaftNode;
import io.balsa.raft.benchmarks.Orders.Find;
import io.balsa.raft.benchmarks.Orders.Order;
import io.balsa.raft.benchmarks.Orders.Place;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.coordination.Coordination;
import io.balsa.raft.coordination.CoordinationState;
import io.balsa.raft.model.Role;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.transport.netty.NettyTransport;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Scanner;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * Runs a member or a remote client of the {@link CallsBenchmark}. Each line of the standard input
 * has a {@link Call}, a number of virtual threads and the seconds. The response is the rate.
 *
 * <p>Arguments: {@code ID DIRECTORY MEMBER...}. An id that is no member's is that of a client.
 */
@NullMarked
public final class Caller {
  /** The writes precede the reads, which need their rows. */
  enum Call {
    WRITE("write an order"),
    READ("read it"),
    LARGE_WRITE("write an order of 4 KiB"),
    LARGE_READ("read it"),
    PUT("put 256 bytes into a shared map"),
    GET("get them"),
    LOCK("acquire and release a lock");

    final String title;

    Call(String title) {
      this.title = title;
    }
  }

  private static final int ROWS = 10_000;
  private static final int LARGE_ROWS = 1000;
  private static final Order SMALL = Order.of(2);
  private static final Order LARGE = Order.of(75);
  private static final String VALUE = "v".repeat(256);

  private final RaftGroup group;
  private final Coordination coordination;

  private Caller(RaftGroup group, Coordination coordination) {
    this.group = group;
    this.coordination = coordination;
  }

  /**
   * Runs the process until its input ends.
   *
   * @param args see the class
   * @throws Exception if a call fails
   */
  public static void main(String[] args) throws Exception {
    String id = args[0];
    List<String> members = List.of(args).subList(2, args.length);
    List<String> addresses = members.stream().map(member -> member.split("=")[1]).toList();
    int position = BenchmarkCluster.IDS.indexOf(id);
    if (position < 0) {
      try (RaftClient client =
              RaftClient.builder(addresses.toArray(String[]::new)).insecure().open();
          Coordination coordination = Coordination.connect(client)) {
        new Caller(client, coordination).respond();
      }
      return;
    }
    CoordinationState locks = new CoordinationState();
    try (RaftNode<Orders> node =
            RaftNode.builder(id, new Orders())
                .decorate(locks::combinedWith)
                .members(members)
                .storage(FileStorage.open(Path.of(args[1])))
                .transport(NettyTransport.insecure(addresses.get(position)))
                .start();
        Coordination coordination = Coordination.of(node, locks)) {
      node.ready().join();
      if (position == 0 && node.status().role() != Role.LEADER) {
        node.transferLeadership(id).join();
      }
      new Caller(node, coordination).respond();
    }
  }

  private void respond() throws Exception {
    Scanner input = new Scanner(System.in, StandardCharsets.UTF_8);
    while (input.hasNext()) {
      System.out.println(rate(Call.valueOf(input.next()), input.nextInt(), input.nextInt()));
    }
  }

  private long rate(Call call, int threads, int seconds) throws Exception {
    long start = System.nanoTime();
    long end = start + TimeUnit.SECONDS.toNanos(seconds);
    List<Callable<Long>> callers =
        IntStream.range(0, threads)
            .<Callable<Long>>mapToObj(i -> () -> repeat(call, i, end))
            .toList();
    long calls = 0;
    try (ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Future<Long> caller : executor.invokeAll(callers)) {
        calls += caller.get();
      }
    }
    return Math.round(calls * 1e9 / (System.nanoTime() - start));
  }

  private long repeat(Call call, int thread, long end) throws InterruptedException {
    SplittableRandom random = new SplittableRandom(thread);
    long calls = 0;
    for (; System.nanoTime() - end < 0; calls++) {
      int row = random.nextInt(ROWS);
      int largeRow = ROWS + row % LARGE_ROWS;
      switch (call) {
        case WRITE -> Orders.COMMANDS.call(new Place(row, SMALL), group::propose).join();
        case READ -> find(row).join();
        case LARGE_WRITE -> Orders.COMMANDS.call(new Place(largeRow, LARGE), group::propose).join();
        case LARGE_READ -> find(largeRow).join();
        case PUT -> coordination.map("flags").put("key-" + row, VALUE).join();
        case GET -> coordination.map("flags").get("key-" + row).join();
        case LOCK -> coordination.lock("lock-" + thread).acquire().close();
      }
    }
    return calls;
  }

  private CompletableFuture<?> find(long id) {
    return group instanceof RaftNode<?> node
        ? node.read(state -> ((Orders) state).orders.get(id))
        : Orders.QUERIES.call(new Find(id), group::read);
  }
}
