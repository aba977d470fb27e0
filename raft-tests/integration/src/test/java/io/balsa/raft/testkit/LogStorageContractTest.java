package io.balsa.raft.testkit;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.spi.LogStorage;
import io.balsa.raft.storage.Journal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.api.io.TempDir;

/** The contract refuses storages that would lose data. The example on RocksDB passes it. */
class LogStorageContractTest {
  @TempDir Path directory;

  private void assertFails(LogStorageContract contract, ThrowingConsumer<LogStorageContract> test)
      throws Exception {
    contract.openEmpty(directory);
    assertThatThrownBy(() -> test.accept(contract))
        .isInstanceOf(AssertionError.class)
        .hasMessageNotContaining("exit code");
    contract.close();
  }

  @Test
  void findsWritesThatWaitForClose() throws Exception {
    assertFails(new Buffered(), LogStorageContract::killedProcessKeepsWholeWrites);
  }

  @Test
  void findsWritesWithoutTransaction() throws Exception {
    assertFails(new OneByOne(), LogStorageContract::killedProcessKeepsWholeWrites);
  }

  @Test
  void findsCompactionOfTooMuch() throws Exception {
    assertFails(new OffByOne(), LogStorageContract::compactionKeepsLaterRecordsAndOtherLogs);
  }

  private static final class Buffered extends LogStorageContract {
    @Override
    protected LogStorage create(Path directory) {
      return new Journal(directory) {
        private final Map<Key, byte[]> buffer = new HashMap<>();

        @Override
        public void write(Map<Key, byte[]> records) {
          buffer.putAll(records);
        }

        @Override
        public void close() throws IOException {
          super.write(buffer);
          super.close();
        }
      };
    }
  }

  private static final class OneByOne extends LogStorageContract {
    @Override
    protected LogStorage create(Path directory) {
      return new Journal(directory) {
        @Override
        public void write(Map<Key, byte[]> records) throws IOException {
          for (Map.Entry<Key, byte[]> record : Map.copyOf(records).entrySet()) {
            super.write(Map.of(record.getKey(), record.getValue()));
          }
        }
      };
    }
  }

  private static final class OffByOne extends LogStorageContract {
    @Override
    protected LogStorage create(Path directory) {
      return new Journal(directory) {
        @Override
        public void compact(int log, long firstKept) throws IOException {
          super.compact(log, firstKept + 1);
        }
      };
    }
  }
}
