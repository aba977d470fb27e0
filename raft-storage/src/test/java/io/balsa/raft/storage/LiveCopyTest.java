package io.balsa.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.store.SnapshotStore;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.Member;
import io.balsa.raft.storage.internal.InspectedGroup;
import io.balsa.raft.storage.internal.Inspection;
import io.balsa.raft.storage.wal.StorageFixture;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Copies of the data directory of a running node, as {@code cp -r} makes them. The node writes
 * while its files are copied.
 */
class LiveCopyTest {
  private static final Configuration MEMBERS =
      Configurations.withClusterId(
          Configuration.of(
              List.of(
                  Member.parse("n1=host1:1").withIncarnation(new UUID(0x1111, 0x2222)),
                  Member.parse("n2=host2:2"))),
          new UUID(3, 4));

  private static final int SEGMENT = 2000;
  private static final int CHUNK = 700;

  @TempDir(factory = FastTempDir.class)
  Path parent;

  /** A node that writes entries and snapshots, compacts its log, and is copied meanwhile. */
  private static final class Writer implements AutoCloseable {
    private final Random random;
    private final StorageFixture fixture;
    private final LogStore log;
    private final int chunksPerWrite;
    private long last = 1;
    private long previousSnapshot;

    Writer(Path directory, Random random, int chunksPerWrite) throws IOException {
      this.random = random;
      this.chunksPerWrite = chunksPerWrite;
      fixture = new StorageFixture(directory, SEGMENT);
      log = fixture.openInTerm100();
      log.append(List.of(new Entry(1, 1, EntryType.CONFIGURATION, MEMBERS.toBytes())), 1);
      log.sync();
    }

    void write() throws IOException {
      int count = 1 + random.nextInt(5);
      List<Entry> entries = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        entries.add(StorageFixture.entry(++last, 1, random.nextInt(200)));
      }
      log.append(entries, last - count);
      log.sync();
      if (random.nextInt(15) == 0) {
        takeSnapshot();
      }
    }

    private void takeSnapshot() throws IOException {
      try (SnapshotStore.Writer out =
          log.snapshots().create(new UUID(0, last), new LogPosition(1, last), 1, MEMBERS)) {
        out.write(new byte[3000]);
        out.publish();
      }
      log.compact(previousSnapshot);
      previousSnapshot = last;
    }

    /** Copies a directory. Skips files that the node removes meanwhile, as {@code cp} does. */
    void copy(Path from, Path to) throws IOException {
      Files.createDirectories(to);
      List<Path> files;
      try (Stream<Path> found = Files.list(from)) {
        files = new ArrayList<>(found.toList());
      }
      Collections.shuffle(files, random);
      for (Path file : files) {
        Path target = to.resolve(file.getFileName());
        if (Files.isDirectory(file)) {
          copy(file, target);
        } else if (!file.endsWith("LOCK")) { // closing this file would unlock the directory
          copyFile(file, target);
        }
      }
    }

    private void copyFile(Path from, Path to) throws IOException {
      try (InputStream in = Files.newInputStream(from);
          OutputStream out = Files.newOutputStream(to)) {
        for (byte[] chunk = in.readNBytes(CHUNK); chunk.length > 0; chunk = in.readNBytes(CHUNK)) {
          out.write(chunk);
          if (random.nextInt(chunksPerWrite) == 0) {
            write();
          }
        }
      } catch (NoSuchFileException e) {
        assertThat(e.getFile()).isEqualTo(from.toString());
      }
    }

    @Override
    public void close() throws IOException {
      fixture.close();
    }
  }

  /** A valid copy without an entry that was acknowledged before would be a silent loss. */
  @Test
  void copyOfARunningNodeIsCompleteOrRefused() throws IOException {
    int valid = 0;
    int refused = 0;
    for (int seed = 0; seed < 100; seed++) {
      Path copy = parent.resolve("copy" + seed);
      long acknowledged;
      try (Writer writer = new Writer(parent.resolve("n" + seed), new Random(seed), 1 + seed / 2)) {
        for (int i = 0; i < 40; i++) {
          writer.write();
        }
        acknowledged = writer.last;
        writer.copy(writer.fixture.directory, copy);
      }
      InspectedGroup group = inspect(copy);
      if (group == null) {
        refused++;
      } else {
        valid++;
        long last = group.log().last().index();
        assertThat(last).as("seed %d", seed).isGreaterThanOrEqualTo(acknowledged);
        if (valid == 1) { // each recovery preallocates a large segment
          group.replaceMembers("host1:1", new UUID(5, 6), "recovered");
          assertThat(inspect(copy).log().last().index()).isEqualTo(last + 2);
        }
      }
    }
    assertThat(valid).isGreaterThan(10);
    assertThat(refused).isGreaterThan(10);
  }

  /** Returns the group in a directory, null if the directory is not valid. */
  private static InspectedGroup inspect(Path directory) {
    try (Inspection inspection = Inspection.open(directory)) {
      boolean isValid = inspection.problem() == null && inspection.groups().size() == 1;
      InspectedGroup group = isValid ? inspection.groups().get(0) : null;
      return isValid && group.problem() == null ? group : null;
    } catch (IOException e) {
      return null;
    }
  }
}
