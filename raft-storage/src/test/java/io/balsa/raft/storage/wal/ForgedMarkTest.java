package io.balsa.raft.storage.wal;

import static io.balsa.raft.storage.wal.StorageFixture.GROUP;
import static io.balsa.raft.storage.wal.StorageFixture.IDENTITY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CorruptDataException;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.store.NodeStorage;
import io.balsa.raft.internal.store.SharedStorage;
import io.balsa.raft.storage.FastTempDir;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.storage.QuietEnvironment;
import io.balsa.raft.storage.file.FileIo;
import io.balsa.raft.storage.internal.SharedDirectoryStorage;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A reused segment keeps old commands behind its end, where recovery searches for marks. */
class ForgedMarkTest {
  @TempDir(factory = FastTempDir.class)
  Path parent;

  /** A client knows the whole identity of a node, so it can create a directory with the same. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void identityOfANodeIsNotEnoughToForgeAMark(boolean isHost) throws IOException {
    Path node = parent.resolve("node");
    Path twin = parent.resolve("twin");
    open(node, isHost, 1);
    open(twin, isHost, 2);

    leaveMark(node, new DataDirectory(twin).owner());
    assertThat(open(node, isHost, 3)).isZero();

    leaveMark(node, new DataDirectory(node).owner());
    assertThatThrownBy(() -> open(node, isHost, 4)).isInstanceOf(CorruptDataException.class);
  }

  /** Returns the last index of the log. */
  private static long open(Path directory, boolean isHost, long seed) throws IOException {
    Environment environment = new QuietEnvironment(2000, seed);
    try (SharedStorage host = isHost ? SharedDirectoryStorage.open(directory, environment) : null;
        NodeStorage storage =
            isHost ? host.group(GROUP) : NodeStorage.of(FileStorage.open(directory))) {
      return storage.open(GROUP, IDENTITY, environment).recovered().lastIndex();
    }
  }

  private static void leaveMark(Path directory, Owner forger) throws IOException {
    RecordBuffer records = new RecordBuffer();
    records.begin(forger.seed(1), 0);
    records.mark(WalFormat.MARK, 1L << 40, 1L << 40);
    try (FileChannel segment = FileIo.openForWriting(new DataDirectory(directory).segment(1))) {
      FileIo.write(segment, records.take(), 1600);
    }
  }
}
