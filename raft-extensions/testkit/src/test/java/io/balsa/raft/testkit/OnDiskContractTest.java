package io.balsa.raft.testkit;

import static io.balsa.raft.testkit.ContractRule.APPLIED_INDEX;
import static io.balsa.raft.testkit.ContractRule.ATOMIC_INDEX;
import static io.balsa.raft.testkit.ContractRule.ATOMIC_RESTORE;
import static io.balsa.raft.testkit.ContractRule.BATCHES;
import static io.balsa.raft.testkit.ContractRule.DURABLE_INDEX;
import static io.balsa.raft.testkit.ContractRule.DURABLE_RESTORE;
import static io.balsa.raft.testkit.ContractRule.FROZEN_SNAPSHOT;
import static io.balsa.raft.testkit.ContractRule.REOPENED_DIGEST;
import static io.balsa.raft.testkit.ContractRule.REOPENED_STATE;
import static io.balsa.raft.testkit.ContractRule.REPORTED_INDEX;
import static io.balsa.raft.testkit.ContractRule.RESTORE_WITH_OPEN_SNAPSHOT;
import static io.balsa.raft.testkit.ContractRule.SNAPSHOT_ACROSS_RESTORE;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CommandContext;
import io.balsa.raft.SnapshotWriter;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The contract accepts each legal kind of {@link FileStore}, and names the rule for a mistake. */
@Tag("slow")
class OnDiskContractTest {
  @TempDir Path root;

  private static class Contract extends StateMachineContract<FileStore> {
    private final Path root;
    private final Function<Path, FileStore> open;

    Contract(Path root, Function<Path, FileStore> open) {
      this.root = root;
      this.open = open;
    }

    @Override
    protected FileStore stateMachine() throws IOException {
      return open.apply(Files.createTempDirectory(root, "store"));
    }

    @Override
    protected @Nullable FileStore reopen(FileStore closed) {
      return open.apply(closed.directory);
    }

    @Override
    protected byte[] command(RandomGenerator random) {
      return new byte[] {(byte) random.nextInt(1, 100)};
    }

    @Override
    protected @Nullable Object state(FileStore store) {
      return store.sum;
    }

    void check() throws IOException {
      appliedIndexFollowsBatchesAndSnapshots();
      reopenedStateMatchesItsAppliedIndex();
      laterCallsDoNotChangeASnapshotOfOnDiskState();
    }
  }

  private void assertPasses(Function<Path, FileStore> open) throws IOException {
    Contract contract = new Contract(root, open);
    contract.check();
    contract.restoreReplacesAStateThatIsAhead();
  }

  private void assertBreaks(ContractRule rule, Function<Path, FileStore> open) {
    assertBreaks(rule, new Contract(root, open));
  }

  private static void assertBreaks(ContractRule rule, Contract contract) {
    assertThatThrownBy(contract::check)
        .isInstanceOf(AssertionError.class)
        .hasMessageStartingWith(rule.text);
  }

  /** Has one transaction for each batch, which a restart rolls back. */
  private static class PerBatch extends FileStore {
    long pending;

    PerBatch(Path directory) {
      super(directory);
    }

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      pending = context.index();
      return add(command);
    }

    @Override
    public void batchApplied(long lastIndex) {
      index = lastIndex;
      commit();
    }

    void commitOpenBatch() {
      batchApplied(Math.max(index, pending));
    }
  }

  /** Commits to a journal. A checkpoint writes to the main file, which a snapshot then reads. */
  private static class Journaled extends FileStore {
    final Path main = directory.resolve("main");

    Journaled(Path directory) {
      super(directory);
    }

    void checkpoint() {
      write(main);
    }

    @Override
    public SnapshotWriter snapshot() {
      checkpoint();
      return out -> Files.copy(main, out);
    }
  }

  @Test
  void acceptsATransactionForEachCommand() throws IOException {
    assertPasses(FileStore::new);
  }

  @Test
  void acceptsABatchThatIsRolledBack() throws IOException {
    assertPasses(PerBatch::new);
  }

  @Test
  void acceptsABatchThatIsCommittedOnClose() throws IOException {
    class Committing extends PerBatch implements AutoCloseable {
      Committing(Path directory) {
        super(directory);
      }

      @Override
      public void close() {
        commitOpenBatch();
      }
    }
    assertPasses(Committing::new);
  }

  @Test
  void acceptsWritesThatOnlyAppliedIndexFlushes() throws IOException {
    assertPasses(directory ->
        new FileStore(directory) {
          @Override
          void commit() {}

          @Override
          public long appliedIndex() {
            write(file);
            return index;
          }
        });
  }

  @Test
  void acceptsARejectionThatStoresItsIndexAtOnce() throws IOException {
    assertPasses(directory ->
        new FileStore(directory) {
          @Override
          public byte[] apply(CommandContext context, byte[] command) {
            index = context.index();
            try {
              return add(command);
            } finally {
              commit();
            }
          }
        });
  }

  @Test
  void acceptsExistingDataAtIndexZero() throws IOException {
    assertPasses(directory -> {
      FileStore store = new PerBatch(directory);
      if (!Files.exists(store.file)) {
        store.add(new byte[] {42});
        store.commit();
      }
      return store;
    });
  }

  @Test
  void acceptsAWriterThatFailsAfterARestore() throws IOException {
    assertPasses(directory ->
        new Journaled(directory) {
          @Override
          public void restore(InputStream snapshot) throws IOException {
            super.restore(snapshot);
            Files.deleteIfExists(main);
          }
        });
  }

  @Test
  void acceptsFilesThatAreDiscardedAtStartup() throws IOException {
    assertPasses(directory ->
        new WithoutIndex(directory) {
          @Override
          void load() {}
        });
  }

  @Test
  void showsTheMissingOverride() {
    Contract contract =
        new Contract(root, FileStore::new) {
          @Override
          protected @Nullable FileStore reopen(FileStore closed) {
            return null;
          }
        };
    assertThatThrownBy(contract::check).hasMessageContaining("FileStore reopen(FileStore closed)");
  }

  @Test
  void refusesTheClosedStateMachineAsTheReopenedOne() {
    Contract contract =
        new Contract(root, FileStore::new) {
          @Override
          protected FileStore reopen(FileStore closed) {
            return closed;
          }
        };
    assertThatThrownBy(contract::check).hasMessageContaining("reopen()");
  }

  private static class WithoutIndex extends FileStore {
    WithoutIndex(Path directory) {
      super(directory);
    }

    @Override
    public long appliedIndex() {
      return IN_MEMORY;
    }
  }

  @Test
  void detectsAMissingAppliedIndex() {
    assertBreaks(REPORTED_INDEX, WithoutIndex::new);
  }

  @Test
  void detectsAMissingAppliedIndexByTheResponsesAlone() {
    Function<Path, FileStore> withoutDigest =
        directory ->
            new WithoutIndex(directory) {
              @Override
              public long digest() {
                return NO_DIGEST;
              }
            };
    assertBreaks(
        REPORTED_INDEX,
        new Contract(root, withoutDigest) {
          @Override
          protected @Nullable Object state(FileStore store) {
            return null;
          }
        });
  }

  @Test
  void detectsANewStoreThatReportsNoIndex() {
    assertBreaks(
        APPLIED_INDEX,
        directory ->
            new FileStore(directory) {
              @Override
              public long appliedIndex() {
                return index == 0 ? IN_MEMORY : index;
              }
            });
  }

  @Test
  void detectsAnIndexThatIsNotReadAtStartup() {
    assertBreaks(
        DURABLE_INDEX,
        directory -> {
          FileStore store = new FileStore(directory);
          store.index = 0;
          return store;
        });
  }

  @Test
  void detectsAnIndexThatIsReturnedBeforeItsCommit() {
    assertBreaks(
        DURABLE_INDEX,
        directory ->
            new PerBatch(directory) {
              @Override
              public long appliedIndex() {
                return Math.max(index, pending);
              }
            });
  }

  @Test
  void detectsARejectionWhoseIndexIsReturnedButNotStored() {
    assertBreaks(
        DURABLE_INDEX,
        directory ->
            new FileStore(directory) {
              private long rejected;

              @Override
              public byte[] apply(CommandContext context, byte[] command) {
                if (command.length != 1) {
                  rejected = context.index();
                }
                return super.apply(context, command);
              }

              @Override
              public long appliedIndex() {
                return Math.max(index, rejected);
              }
            });
  }

  @Test
  void detectsAnIndexThatIsStoredOnlyAfterTheBatch() {
    assertBreaks(
        ATOMIC_INDEX,
        directory ->
            new PerBatch(directory) {
              @Override
              public byte[] apply(CommandContext context, byte[] command) {
                byte[] response = add(command);
                commit();
                return response;
              }
            });
  }

  @Test
  void detectsAnIndexThatNoEntryHas() {
    assertBreaks(
        ATOMIC_INDEX,
        directory ->
            new FileStore(directory) {
              @Override
              void load() {
                super.load();
                index++;
              }
            });
  }

  @Test
  void detectsADigestThatIsNotReadAtStartup() {
    assertBreaks(
        REOPENED_DIGEST,
        directory -> {
          FileStore store = new FileStore(directory);
          store.digest = 0;
          return store;
        });
  }

  @Test
  void detectsAFieldThatIsNotStored() {
    assertBreaks(
        REOPENED_STATE,
        directory ->
            new FileStore(directory) {
              private byte nextId;

              @Override
              byte[] add(byte[] command) {
                super.add(command);
                return new byte[] {nextId++};
              }
            });
  }

  @Test
  void detectsARejectionThatRollsBackItsBatch() {
    assertBreaks(
        BATCHES,
        directory ->
            new PerBatch(directory) {
              @Override
              byte[] add(byte[] command) {
                if (command.length != 1 && Files.exists(file)) {
                  load();
                }
                return super.add(command);
              }
            });
  }

  @Test
  void detectsARestoreThatIsNotStored() {
    assertBreaks(
        DURABLE_RESTORE,
        directory ->
            new FileStore(directory) {
              @Override
              public void restore(InputStream snapshot) throws IOException {
                decode(snapshot.readAllBytes());
              }
            });
  }

  @Test
  void detectsCommandsThatMissTheRestoredFile() {
    assertBreaks(
        DURABLE_RESTORE,
        directory ->
            new FileStore(directory) {
              private Path target = file;

              @Override
              void commit() {
                write(target);
              }

              @Override
              public void restore(InputStream snapshot) throws IOException {
                super.restore(snapshot);
                target = directory.resolve("replaced");
              }
            });
  }

  @Test
  void detectsARestoreThatOverwritesTheLiveFile() {
    assertBreaks(
        ATOMIC_RESTORE,
        directory ->
            new FileStore(directory) {
              @Override
              public void restore(InputStream snapshot) throws IOException {
                try (OutputStream out = Files.newOutputStream(file)) {
                  snapshot.transferTo(out);
                }
                load();
              }
            });
  }

  @Test
  void detectsARestoreThatDeletesTheOldStateFirst() {
    assertBreaks(
        ATOMIC_RESTORE,
        directory ->
            new FileStore(directory) {
              @Override
              public void restore(InputStream snapshot) throws IOException {
                Files.deleteIfExists(file);
                super.restore(snapshot);
              }
            });
  }

  @Test
  void detectsALeftoverThatBlocksTheNextRestore() {
    assertBreaks(
        ATOMIC_RESTORE,
        directory ->
            new FileStore(directory) {
              @Override
              public void restore(InputStream snapshot) throws IOException {
                Path incoming = Files.createFile(directory.resolve("incoming"));
                super.restore(snapshot);
                Files.delete(incoming);
              }
            });
  }

  @Test
  void detectsASnapshotThatAppliedIndexChanges() {
    assertBreaks(
        FROZEN_SNAPSHOT,
        directory ->
            new Journaled(directory) {
              @Override
              public long appliedIndex() {
                checkpoint();
                return index;
              }
            });
  }

  @Test
  void detectsASnapshotThatDigestChanges() {
    assertBreaks(
        FROZEN_SNAPSHOT,
        directory ->
            new Journaled(directory) {
              @Override
              public long digest() {
                checkpoint();
                return digest;
              }
            });
  }

  @Test
  void detectsASnapshotThatAQueryChanges() {
    assertBreaks(
        FROZEN_SNAPSHOT,
        directory ->
            new Journaled(directory) {
              @Override
              public byte[] query(byte[] query) {
                checkpoint();
                return image();
              }
            });
  }

  /** Like SQLite, whose old write-ahead log covers the new file while a connection is open. */
  @Test
  void detectsARestoreThatAnOpenSnapshotDefeats() {
    assertBreaks(
        RESTORE_WITH_OPEN_SNAPSHOT,
        directory ->
            new FileStore(directory) {
              private boolean hasOpenSnapshot;

              @Override
              public SnapshotWriter snapshot() {
                SnapshotWriter writer = super.snapshot();
                hasOpenSnapshot = true;
                return out -> {
                  hasOpenSnapshot = false;
                  writer.writeTo(out);
                };
              }

              @Override
              public void restore(InputStream snapshot) throws IOException {
                if (!hasOpenSnapshot) {
                  super.restore(snapshot);
                }
              }
            });
  }

  @Test
  void detectsASnapshotThatARestoreChanges() {
    assertBreaks(
        SNAPSHOT_ACROSS_RESTORE,
        directory ->
            new Journaled(directory) {
              @Override
              public void restore(InputStream snapshot) throws IOException {
                super.restore(snapshot);
                checkpoint();
              }
            });
  }
}
