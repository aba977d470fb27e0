package io.balsa.raft.examples.database;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.Transport;
import io.balsa.raft.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * Starts a cluster from an existing database, adds two nodes beside further writes, and compares
 * all keys. The argument is the size of the database in MiB.
 */
public final class DatabaseCluster {
  private static final int VALUE_BYTES = 1024;

  /** Creates the transport of a node. */
  interface Transports {
    Transport bind(String address) throws IOException;
  }

  private final long startedAt = System.nanoTime();
  private final SplittableRandom random = new SplittableRandom(1);
  private final Path directory;
  private final Transports transports;

  /** The number of keys that each node must have. */
  private long keys;

  DatabaseCluster(Path directory, Transports transports) {
    this.directory = directory;
    this.transports = transports;
  }

  public static void main(String[] args) throws IOException, RocksDBException {
    Path directory = Files.createTempDirectory("balsa-database");
    try {
      new DatabaseCluster(directory, NettyTransport::insecure).run(Integer.parseInt(args[0]));
    } finally {
      Directories.delete(directory);
    }
  }

  void run(int mebibytes) throws IOException, RocksDBException {
    createDatabase(directory.resolve("n1/db"), (long) mebibytes << 20);
    print("created %,d keys (%,d MiB) without Balsa", keys, mebibytes);
    try (Replica n1 = start(1);
        Replica n2 = start(2);
        Replica n3 = start(3)) {
      n1.node().ready().join();
      print("n1 is the only member; the heap has %d MiB", Runtime.getRuntime().maxMemory() >> 20);
      add(n1, 2);
      add(n1, 3);
      for (Replica other : new Replica[] {n2, n3}) {
        other.node().readBarrier().join();
        long equal = n1.read(a -> other.store().read(b -> countEqualKeys(a, b)));
        if (equal != keys) {
          throw new IllegalStateException(equal + " keys are equal, instead of " + keys);
        }
        print("%s has the same %,d keys and values as n1", other.node().status().id(), equal);
      }
    }
  }

  private void createDatabase(Path path, long bytes) throws IOException, RocksDBException {
    Files.createDirectories(path);
    try (Options options = new Options().setCreateIfMissing(true);
        RocksDB db = RocksDB.open(options, path.toString())) {
      while (keys * VALUE_BYTES < bytes) {
        db.put(nextKey(), nextValue());
      }
    }
  }

  /** The node with the data bootstraps the cluster alone, and the others join it. */
  private Replica start(int number) throws IOException {
    String address = address(number);
    Transport transport = transports.bind(address);
    return Replica.start(
        "n" + number,
        directory.resolve("n" + number),
        builder ->
            (number == 1 ? builder.members("n1=" + address) : builder.joinExistingCluster(address))
                .requestTimeout(Duration.ofMinutes(5)) // a read waits for a restore
                .transport(transport));
  }

  private void add(Replica leader, int number) {
    String member = "n" + number + "=" + address(number);
    CompletableFuture<Void> added = leader.node().changeConfiguration(c -> c.withVoter(member));
    long before = keys;
    do {
      leader.node().propose(RocksStore.put(nextKey(), nextValue())).join();
    } while (!added.isDone());
    added.join();
    print("n%d is a voter; the cluster has written %,d keys meanwhile", number, keys - before);
  }

  private static long countEqualKeys(RocksDB first, RocksDB second) throws RocksDBException {
    try (RocksIterator a = first.newIterator();
        RocksIterator b = second.newIterator()) {
      long count = 0;
      for (a.seekToFirst(), b.seekToFirst(); a.isValid() && b.isValid(); a.next(), b.next()) {
        if (!Arrays.equals(a.key(), b.key()) || !Arrays.equals(a.value(), b.value())) {
          break;
        }
        count++;
      }
      a.status();
      b.status();
      if (a.isValid() || b.isValid()) {
        throw new IllegalStateException("the databases differ after " + count + " keys");
      }
      return count;
    }
  }

  private static String address(int number) {
    return "127.0.0.1:" + (7000 + number);
  }

  private byte[] nextKey() {
    return String.format(Locale.ROOT, "key-%012d", keys++).getBytes(UTF_8);
  }

  /** Returns random bytes, so that compression does not shrink the database. */
  private byte[] nextValue() {
    byte[] value = new byte[VALUE_BYTES];
    random.nextBytes(value);
    return value;
  }

  private void print(String format, Object... values) {
    double seconds = (System.nanoTime() - startedAt) / 1e9;
    System.out.printf(
        Locale.ROOT, "%5.1f s  %s%n", seconds, String.format(Locale.ROOT, format, values));
  }
}
