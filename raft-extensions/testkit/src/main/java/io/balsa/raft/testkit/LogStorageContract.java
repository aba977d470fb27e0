package io.balsa.raft.testkit;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.spi.LogStorage;
import io.balsa.raft.spi.LogStorage.Key;
import java.io.File;
import java.io.InputStream;
import java.lang.reflect.Constructor;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a {@link LogStorage}. Extend this class in your tests:
 *
 * <pre>{@code
 * class RocksLogTest extends LogStorageContract {
 *   @Override
 *   protected LogStorage create(Path directory) {
 *     return new RocksLog(directory);
 *   }
 * }
 * }</pre>
 *
 * <p>One test starts child processes and kills them while they write. Each of them instantiates the
 * subclass with its no-argument constructor, and calls only {@link #create}. No test can see a
 * missing fsync, because the operating system keeps the writes of a killed process.
 */
public abstract class LogStorageContract {
  private static final int KILLED = 137;
  private static final int KILLS = 4;
  private static final String WRITTEN = "written ";
  private static final int BATCH = 1000;

  private Path directory;
  private @Nullable LogStorage storage;

  /** Creates the contract; called by subclasses. */
  protected LogStorageContract() {}

  /**
   * Creates the storage under test, without opening it.
   *
   * @param directory an empty directory for each test. Equal paths mean the same storage, so a
   *     storage on a server can derive the name of its table from the path
   * @return the storage
   * @throws Exception if the storage cannot be created
   */
  protected abstract LogStorage create(Path directory) throws Exception;

  @BeforeEach
  void openEmpty(@TempDir Path temporary) throws Exception {
    directory = temporary;
    open(create(directory));
  }

  private void open(LogStorage next) throws Exception {
    next.open();
    storage = next;
  }

  private LogStorage storage() {
    return requireNonNull(storage);
  }

  @AfterEach
  void close() throws Exception {
    LogStorage open = storage;
    storage = null;
    if (open != null) {
      open.close();
    }
  }

  private void assertStored(Map<Key, byte[]> records) throws Exception {
    for (Map.Entry<Key, byte[]> record : records.entrySet()) {
      assertThat(storage().read(record.getKey()))
          .as("%s", record.getKey())
          .isEqualTo(record.getValue());
    }
  }

  /** Returns a record for each pair of some logs and indexes at the edges of bytes and signs. */
  private static Map<Key, byte[]> edges(int salt) {
    Map<Key, byte[]> records = new HashMap<>();
    for (int log : new int[] {0, 1, 2, 11, 128, 256, 65_537}) {
      for (long index : new long[] {0, 1, 2, 9, 10, 11, 127, 128, 256, 1L << 32, 1L << 62}) {
        byte[] record = ByteBuffer.allocate(16).putInt(log).putLong(index).putInt(salt).array();
        records.put(new Key(log, index), record);
      }
    }
    return records;
  }

  @Test
  void missingRecordIsNull() throws Exception {
    assertThat(storage().read(new Key(0, 0))).isNull();
    storage().write(Map.of(new Key(1, 2), new byte[] {1}));
    assertThat(storage().read(new Key(1, 1))).isNull();
    assertThat(storage().read(new Key(1, 3))).isNull();
    assertThat(storage().read(new Key(2, 2))).isNull();
  }

  @Test
  void laterRecordReplacesOnlyTheOneWithItsKey() throws Exception {
    Map<Key, byte[]> records = edges(1);
    storage().write(Map.copyOf(records));
    Map<Key, byte[]> later = Map.of(new Key(1, 9), new byte[] {0}, new Key(0, 0), new byte[40]);
    storage().write(later);
    records.putAll(later);
    assertStored(records);
  }

  @Test
  void opensAgainWithItsRecords() throws Exception {
    LogStorage first = storage();
    storage().write(edges(1));
    close();
    open(first);
    assertStored(edges(1));
    storage().write(edges(2));
    close();
    open(create(directory));
    assertStored(edges(2));
  }

  @Test
  void storesTheLargestRecord() throws Exception {
    byte[] record = new byte[LogStorage.MAX_RECORD_BYTES];
    new SplittableRandom(1).nextBytes(record);
    storage().write(Map.of(new Key(1, 1), record));
    assertThat(ByteBuffer.wrap(storage().read(new Key(1, 1))).mismatch(ByteBuffer.wrap(record)))
        .as("first wrong byte")
        .isEqualTo(-1);
  }

  @Test
  void compactionKeepsLaterRecordsAndOtherLogs() throws Exception {
    Map<Key, byte[]> records = edges(1);
    storage().write(Map.copyOf(records));
    Map<Integer, Long> firstKept = Map.of(1, 10L, 2, Long.MAX_VALUE, 3, 5L, 128, 128L);
    for (Map.Entry<Integer, Long> log : firstKept.entrySet()) {
      storage().compact(log.getKey(), log.getValue());
    }
    records.keySet().removeIf(key -> key.index() < firstKept.getOrDefault(key.log(), 0L));
    assertStored(records);
    close();
    open(create(directory));
    assertStored(records);
  }

  @Test
  void readsDuringWrites() throws Exception {
    Map<Key, byte[]> records = edges(1);
    storage().write(records);
    AtomicBoolean isWriting = new AtomicBoolean(true);
    FutureTask<Void> reader =
        new FutureTask<>(() -> {
          do {
            assertStored(records);
          } while (isWriting.get());
          return null;
        });
    new Thread(reader).start();
    try {
      for (long round = 1; round <= 20; round++) {
        storage().write(batch(round));
        storage().compact(3, round);
        assertStored(records);
      }
    } finally {
      isWriting.set(false);
      reader.get();
    }
  }

  @Test
  void killedProcessKeepsWholeWrites() throws Exception {
    for (int kill = 1; kill <= KILLS; kill++) {
      close();
      long acknowledged = runWriter(kill);
      open(create(directory));
      Set<Long> rounds = new HashSet<>();
      for (Key key : batch(0).keySet()) {
        byte[] record = storage().read(key);
        rounds.add(record == null ? 0 : ByteBuffer.wrap(record).getLong());
      }
      assertThat(rounds).as("writes whose records remain; a write must be atomic").hasSize(1);
      assertThat(rounds.iterator().next())
          .as("the last write that remains; a write must be durable")
          .isGreaterThanOrEqualTo(acknowledged);
    }
  }

  /** Returns records that replace those of all other rounds. */
  private static Map<Key, byte[]> batch(long round) {
    Map<Key, byte[]> records = new HashMap<>();
    for (int i = 0; i < BATCH; i++) {
      records.put(new Key(4 + i % 2, i), ByteBuffer.allocate(Long.BYTES).putLong(round).array());
    }
    return records;
  }

  /** Returns the last round that the process has completed. */
  private long runWriter(int kill) throws Exception {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    ProcessBuilder builder =
        new ProcessBuilder(
            java, Writer.class.getName(), getClass().getName(), directory.toString(), "" + kill);
    String modules = System.getProperty("jdk.module.path", "");
    String classes = System.getProperty("java.class.path");
    builder.environment().put("CLASSPATH", classes + File.pathSeparator + modules);
    Process writer = builder.redirectErrorStream(true).start();
    try (InputStream out = writer.getInputStream()) {
      String output = new String(out.readAllBytes(), Charset.defaultCharset());
      assertThat(writer.waitFor()).as("exit code after this output:%n%s", output).isEqualTo(KILLED);
      return output
          .lines()
          .filter(line -> line.startsWith(WRITTEN))
          .mapToLong(line -> Long.parseLong(line.substring(WRITTEN.length())))
          .max()
          .orElseThrow();
    } finally {
      writer.destroyForcibly();
    }
  }

  /** A process that dies without warning, each time at a later point of a write. */
  static final class Writer {
    private Writer() {}

    public static void main(String[] args) throws Exception {
      Constructor<?> constructor = Class.forName(args[0]).getDeclaredConstructor();
      constructor.setAccessible(true);
      LogStorage storage =
          ((LogStorageContract) constructor.newInstance()).create(Path.of(args[1]));
      storage.open();
      int kill = Integer.parseInt(args[2]);
      long shortest = Long.MAX_VALUE;
      for (long round = 0; ; round++) {
        Map<Key, byte[]> records = batch(((long) kill << 32) + round);
        if (round == 3) {
          haltAfter(shortest * kill / (KILLS + 1));
        }
        long start = System.nanoTime();
        storage.write(records);
        shortest = Math.min(shortest, System.nanoTime() - start);
        System.out.print("\n" + WRITTEN + (((long) kill << 32) + round) + "\n");
      }
    }

    private static void haltAfter(long nanos) {
      CompletableFuture.delayedExecutor(nanos, TimeUnit.NANOSECONDS, Runnable::run)
          .execute(() -> Runtime.getRuntime().halt(KILLED));
    }
  }
}
