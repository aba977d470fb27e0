package io.balsa.raft.storage;

import static io.balsa.raft.storage.wal.StorageFixture.entries;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.environment.Limits;
import io.balsa.raft.internal.environment.Runner;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.store.NodeStorage;
import io.balsa.raft.storage.wal.StorageFixture;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kills a real process while it writes. */
class KillTest {
  private static final long SEGMENT_BYTES = 64 << 10;
  private static final int ROUNDS = 4;

  @TempDir Path directory;

  @Test
  void st06_keepsAcknowledgedEntriesOfAKilledProcess() throws Exception {
    long acknowledged = 0;
    for (int round = 1; round <= ROUNDS; round++) {
      Process writer = start();
      long enough = acknowledged + 500L * round;
      BufferedReader lines = writer.inputReader();
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        acknowledged = Long.parseLong(line);
        if (acknowledged >= enough) {
          // Kill it by its handle, so that its output is still readable.
          writer.toHandle().destroyForcibly();
        }
      }
      assertThat(writer.waitFor(2, TimeUnit.MINUTES)).isTrue();
      assertThat(acknowledged).as("the writer has written enough").isGreaterThanOrEqualTo(enough);
      try (NodeStorage storage = NodeStorage.of(FileStorage.open(directory))) {
        LogStore log = open(storage);
        assertThat(log.recovered().hardState().term()).isGreaterThanOrEqualTo(round);
        assertThat(log.recovered().lastIndex()).isGreaterThanOrEqualTo(acknowledged);
        List<Entry> found = log.read(1, acknowledged, Long.MAX_VALUE);
        assertThat(found).isEqualTo(entries(1, acknowledged, 1));
        acknowledged = log.recovered().lastIndex();
      }
    }
  }

  /** Real threads, and many segments. */
  private static LogStore open(NodeStorage storage) throws IOException {
    Environment system = Environment.system();
    Environment manySegments =
        new Environment() {
          @Override
          public Runner runner(String name, long periodNanos) {
            return system.runner(name, periodNanos);
          }

          @Override
          public long nanoTime() {
            return system.nanoTime();
          }

          @Override
          public RandomGenerator random() {
            return system.random();
          }

          @Override
          public Limits limits() {
            return new QuietEnvironment(SEGMENT_BYTES).limits();
          }
        };
    return storage.open(StorageFixture.GROUP, StorageFixture.IDENTITY, manySegments);
  }

  private Process start() throws IOException {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String classPath = System.getProperty("java.class.path");
    return new ProcessBuilder(
            java,
            "-XX:TieredStopAtLevel=1",
            "-Xlog:disable", // warnings would mix with the output
            "-cp",
            classPath,
            Writer.class.getName(),
            directory.toString())
        .redirectError(ProcessBuilder.Redirect.DISCARD)
        .start();
  }

  /** Appends and syncs until it is killed, and prints the last acknowledged index. */
  static final class Writer {
    private Writer() {}

    public static void main(String[] args) throws IOException {
      NodeStorage storage = NodeStorage.of(FileStorage.open(Path.of(args[0])));
      LogStore log = open(storage);
      log.saveHardState(new HardState(log.recovered().hardState().term() + 1, null));
      for (long last = log.recovered().lastIndex(); ; last += 7) {
        log.append(entries(last + 1, last + 7, 1), last);
        log.sync();
        System.out.println(last + 7);
      }
    }
  }
}
