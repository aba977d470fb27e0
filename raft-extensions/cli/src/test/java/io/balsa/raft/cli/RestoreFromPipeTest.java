package io.balsa.raft.cli;

import static java.nio.file.attribute.PosixFilePermission.OWNER_READ;
import static java.nio.file.attribute.PosixFilePermission.OWNER_WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The temporary copy of a backup has the state, and the secrets of sessions. */
@Tag("slow")
@DisabledOnOs(OS.WINDOWS)
class RestoreFromPipeTest {
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void copyIsPrivateAndEndsWithTheTool(boolean isTerminated, @TempDir Path temporary)
      throws Exception {
    Process tool =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Djava.io.tmpdir=" + temporary,
                "-cp",
                System.getProperty("java.class.path"),
                Balsa.class.getName(),
                "restore",
                "-")
            .start();
    try {
      tool.getOutputStream().write(new byte[2 << 20]); // blocks until the tool copies
      try (Stream<Path> files = Files.list(temporary)) {
        assertThat(Files.getPosixFilePermissions(files.findAny().orElseThrow()))
            .containsOnly(OWNER_READ, OWNER_WRITE);
      }
      if (isTerminated) {
        tool.toHandle().destroy(); // Process.destroy would also end the input
      } else {
        tool.getOutputStream().close();
      }
      tool.waitFor();
      assertThat(temporary).isEmptyDirectory();
    } finally {
      tool.destroyForcibly();
    }
  }
}
