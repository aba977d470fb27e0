package io.balsa.raft.comparison;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/**
 * Measures the disk and the network without a Raft library. A command needs at least a round trip
 * and an fsync, which all members do at the same time.
 */
final class LimitProbe {
  static final String COMMAND = "round trip and sync";

  private static final long NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final int FILE_BYTES = 16 << 20;
  private static final int MESSAGE_BYTES = 256;

  private final Path results;
  private final ExecutorService threads = Executors.newCachedThreadPool();

  private LimitProbe(Path results) {
    this.results = results;
  }

  /** Runs with the file for the results, the number of members, and the link's delay in µs. */
  public static void main(String[] args) throws Exception {
    int members = Integer.parseInt(args[1]);
    LimitProbe probe = new LimitProbe(Path.of(args[0]));
    probe.measureSyncs(1, 512);
    double sync = probe.measureSyncs(members, 512);
    probe.measureSyncs(members, 64 << 10);
    double roundTrip = probe.measureRoundTrips() + Integer.parseInt(args[2]);
    probe.save(COMMAND, Map.of("p50 µs", roundTrip + sync));
    probe.threads.shutdown();
  }

  private void save(String subject, Map<String, Double> values) throws IOException {
    Sample.append(results, "limits of the machine", 0, subject, values);
  }

  private double save(String subject, Histogram latencies) throws IOException {
    save(subject, Load.describe(latencies, NANOS));
    return latencies.getValueAtPercentile(50) / 1e3;
  }

  private double measureSyncs(int writers, int blockBytes) throws Exception {
    List<Callable<Histogram>> tasks = new ArrayList<>();
    for (int i = 0; i < writers; i++) {
      Path file = Path.of("file" + i);
      tasks.add(() -> writeBlocks(file, blockBytes));
    }
    Histogram all = new Histogram(3);
    for (Future<Histogram> latencies : threads.invokeAll(tasks)) {
      all.add(latencies.get());
    }
    return save("write and fsync of %,d bytes, %d in parallel".formatted(blockBytes, writers), all);
  }

  private static Histogram writeBlocks(Path file, int blockBytes) throws IOException {
    Histogram latencies = new Histogram(3);
    try (FileChannel channel =
        FileChannel.open(
            file,
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE)) {
      channel.write(ByteBuffer.allocateDirect(FILE_BYTES), 0);
      channel.force(true);
      ByteBuffer block = ByteBuffer.allocateDirect(blockBytes);
      long offset = 0;
      for (long end = System.nanoTime() + NANOS; System.nanoTime() < end; ) {
        long start = System.nanoTime();
        channel.write(block.clear(), offset % FILE_BYTES);
        channel.force(false);
        latencies.recordValue(System.nanoTime() - start);
        offset += blockBytes;
      }
    }
    return latencies;
  }

  private double measureRoundTrips() throws Exception {
    try (ServerSocketChannel server = ServerSocketChannel.open()) {
      server.bind(new InetSocketAddress(Setup.HOST, 0));
      try (SocketChannel client = SocketChannel.open(server.getLocalAddress());
          SocketChannel accepted = server.accept()) {
        Future<Histogram> echo = threads.submit(() -> exchange(accepted, false));
        Histogram latencies = exchange(client, true);
        client.shutdownOutput();
        echo.get();
        return save("round trip of %d bytes".formatted(MESSAGE_BYTES), latencies);
      }
    }
  }

  /** Receives and sends messages in turn, until the time or the connection ends. */
  private static Histogram exchange(SocketChannel channel, boolean first) throws IOException {
    channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
    ByteBuffer message = ByteBuffer.allocateDirect(MESSAGE_BYTES);
    Histogram latencies = new Histogram(3);
    long end = first ? System.nanoTime() + NANOS : Long.MAX_VALUE;
    long start = System.nanoTime();
    if (first) {
      channel.write(message);
    }
    while (System.nanoTime() < end && channel.read(message.clear()) > 0) {
      long now = System.nanoTime();
      latencies.recordValue(now - start);
      start = now;
      channel.write(message.flip());
    }
    return latencies;
  }
}
