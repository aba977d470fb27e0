package io.balsa.raft.storage;

import static io.balsa.raft.storage.wal.StorageFixture.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.internal.protocol.ClientRequest;
import io.balsa.raft.internal.protocol.SessionKey;
import io.balsa.raft.internal.session.KeptResults;
import io.balsa.raft.internal.session.SessionEntry;
import io.balsa.raft.internal.session.SessionTable;
import io.balsa.raft.internal.session.SessionTableCodec;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.store.SnapshotStore;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.storage.wal.StorageFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares the files of a small directory with recorded ones: segments, and a snapshot with a
 * session.
 */
class FormatTest {
  private static final Path GOLDEN = Path.of("src/test/resources/golden-directory.txt");

  private static final String ADVICE =
      """
      The file format has changed. Earlier builds cannot read these files, or this one cannot read theirs.
      Read "Compatibility" in docs/internals/releasing.md: the format needs a new version number, and the release
      that introduces it still writes the old one. If the change keeps the rules, record the new bytes:
      mvn -pl raft-storage -am test -Dtest=FormatTest -Dsurefire.failIfNoSpecifiedTests=false \
      -Dgolden.rewrite=true
      """;

  @TempDir Path directory;

  private static StorageFixture smallDirectory(Path path) throws IOException {
    StorageFixture fixture = new StorageFixture(path, 400);
    LogStore log = fixture.open();
    log.saveHardState(new HardState(7, new NodeId("n3")));
    log.append(
        List.of(
            new Entry(6, 1, EntryType.CONFIGURATION, new byte[] {1, 2, 3}),
            new Entry(6, 2, EntryType.NO_OP, new byte[0])),
        0);
    log.sync();
    log.append(List.of(entry(2, 7, 8), entry(3, 7, 20)), 1);
    log.sync();
    log.append(List.of(entry(4, 7, 100)), 3);
    log.sync();
    Configuration members = Configuration.of(List.of(Member.parse("n1=host:1")));
    try (SnapshotStore.Writer snapshot =
        log.snapshots().create(new UUID(1, 2), new LogPosition(7, 3), 1, members)) {
      SessionTableCodec.capture(sessions()).writeTo(snapshot);
      snapshot.publish();
    }
    fixture.close();
    return fixture;
  }

  private static SessionTable sessions() {
    SessionTable table = new SessionTable(new KeptResults(1000));
    table.apply(
        2,
        SessionEntry.of(new ClientRequest.OpenSession(60_000, 9, "ann", SessionKey.NONE), 0),
        null);
    byte[] command =
        SessionEntry.of(new ClientRequest.Propose(new SessionKey(2, 9), 1, 1, new byte[1]), 0);
    table.apply(3, command, (index, session, data) -> new byte[] {5, 6});
    return table;
  }

  @Test
  void writesTheSameBytesAsEarlierVersions() throws IOException {
    smallDirectory(directory);
    List<String> dump = dump(DirectoryImage.of(directory));
    if (Boolean.getBoolean("golden.rewrite")) {
      Files.write(GOLDEN, dump);
    }
    assertThat(dump).as(ADVICE).isEqualTo(Files.readAllLines(GOLDEN));
  }

  /** Returns lines of 16 bytes, without lines of zeros. */
  private static List<String> dump(DirectoryImage image) {
    List<String> lines = new ArrayList<>();
    for (Map.Entry<String, byte[]> file : image.files().entrySet()) {
      byte[] content = file.getValue();
      lines.add(file.getKey() + ", " + content.length + " bytes");
      for (int at = 0; at < content.length; at += 16) {
        String hex =
            HexFormat.ofDelimiter(" ").formatHex(content, at, Math.min(at + 16, content.length));
        if (!hex.matches("[0 ]*")) {
          lines.add(String.format("%04x  %s", at, hex));
        }
      }
    }
    return lines;
  }
}
