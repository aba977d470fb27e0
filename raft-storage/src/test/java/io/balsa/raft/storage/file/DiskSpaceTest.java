package io.balsa.raft.storage.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskSpaceTest {
  @TempDir Path dir;

  /** For example, the disk was unmounted. */
  @Test
  void warningNamesTheReasonWhyTheSpaceIsUnknown() {
    assertThat(new DiskSpace(dir.resolve("wal"), 1).warning(true))
        .contains(dir.toString())
        .contains(NoSuchFileException.class.getSimpleName());
  }
}
