package io.balsa.raft.storage.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.store.NodeStorage;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.storage.SimulatedLog;
import io.balsa.raft.storage.TestStorage;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the storage on an ext4 file system whose disk has no more blocks for a while, like a
 * thin-provisioned one. The file system is in a sparse file on a small tmpfs. Needs Linux, root and
 * a loop device; skipped otherwise.
 *
 * <p>The test fails if recovery trusts the refused blocks. It fails for a rewrite in place only on
 * kernels that keep these blocks marked as unwritten, which Linux 7.3 does not. {@code
 * FaultyDiskTest} simulates the earlier kernels.
 */
class Ext4IT {
  private static final int BLOCK = 4096;

  @TempDir Path directory;

  private Path memory;
  private Path disk;
  private String lastOutput = "";

  /** Returns whether a command succeeded. */
  private boolean runs(String... command) throws IOException, InterruptedException {
    Process process;
    try {
      process = new ProcessBuilder(command).redirectErrorStream(true).start();
    } catch (IOException e) {
      lastOutput = e.toString();
      return false;
    }
    lastOutput = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return process.waitFor(1, TimeUnit.MINUTES) && process.exitValue() == 0;
  }

  private void require(String... command) throws IOException, InterruptedException {
    boolean done = runs(command);
    assumeTrue(done, () -> "requires root and " + command[0] + ": " + lastOutput.strip());
  }

  @BeforeEach
  void mountDisk() throws Exception {
    memory = Files.createDirectory(directory.resolve("memory"));
    disk = Files.createDirectory(directory.resolve("disk"));
    require("mount", "-t", "tmpfs", "-o", "size=80m", "tmpfs", memory.toString());
    String image = memory.resolve("image").toString();
    require("truncate", "-s", "64m", image);
    require("mkfs.ext4", "-q", "-b", "4096", image);
    require("fallocate", "-l", "64m", image);
    mount();
    // Release the free blocks, but not those of the journal.
    require("fstrim", disk.toString());
  }

  private void mount() throws Exception {
    require("mount", "-o", "loop", memory.resolve("image").toString(), disk.toString());
  }

  @AfterEach
  void unmountAll() throws Exception {
    runs("umount", disk.toString());
    runs("umount", memory.toString());
  }

  private void fillMemory() throws IOException {
    byte[] chunk = new byte[4096];
    try (OutputStream out = Files.newOutputStream(memory.resolve("filler"))) {
      while (true) {
        out.write(chunk);
      }
    } catch (IOException e) {
      assertThat(e).hasMessageContaining("No space left");
    }
  }

  /**
   * Appends an entry that ends with a block. So each fsync writes one block, which is an existing
   * one or fails: a loop device reports success if it has written only the first of several blocks.
   */
  private static void append(LogStore log, long index) throws IOException {
    int before = WalFormat.MARK_RECORD;
    if (index == 1) {
      before += WalFormat.SEGMENT_HEADER + 2 * stateRecord();
    }
    Entry empty = new Entry(1, index, EntryType.COMMAND, new byte[0]);
    int overhead = WalFormat.RECORD_HEADER + (int) GroupRecord.sizeOf(List.of(empty));
    byte[] data = new byte[BLOCK - before - overhead];
    log.append(List.of(new Entry(1, index, EntryType.COMMAND, data)), 0);
    log.sync();
  }

  /** Returns the size of the record that creates the group, or has its term. */
  private static int stateRecord() {
    GroupRecord.State state =
        new GroupRecord.State(
            "group", SimulatedLog.NODE.incarnation(), LogPosition.ZERO, 0, HardState.INITIAL);
    try {
      GroupRecord record =
          GroupRecord.ofState(ByteBuffer::allocate, GroupRecord.STATE, 1, 0, state);
      return WalFormat.recordSize(record.data().limit());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static LogStore open(NodeStorage storage) throws IOException {
    Environment environment = TestStorage.quiet(Environment.system(), 4 << 20);
    return storage.open("group", SimulatedLog.NODE, environment);
  }

  @Test
  void st03_acknowledgedEntriesSurviveRemountAfterRefusedWrite() throws Exception {
    long last = 1;
    try (NodeStorage storage = NodeStorage.of(FileStorage.open(disk.resolve("n1")))) {
      LogStore log = open(storage);
      log.saveHardState(new HardState(1, null));
      append(log, last);
      fillMemory();
      IOException refusal = null;
      while (refusal == null) {
        long next = last + 1;
        refusal = catchThrowableOfType(IOException.class, () -> append(log, next));
        last = next;
      }
      assertThat(refusal).hasMessageContaining("could not sync the log");
      log.close();
      Files.delete(memory.resolve("filler"));

      LogStore again = open(storage);
      last = again.recovered().lastIndex();
      for (int i = 0; i < 10; i++) {
        append(again, ++last);
      }
    }
    assertThat(runs("umount", disk.toString())).as(lastOutput).isTrue();
    mount();
    try (NodeStorage storage = NodeStorage.of(FileStorage.open(disk.resolve("n1")))) {
      assertThat(open(storage).recovered().lastIndex()).isEqualTo(last);
    }
  }
}
