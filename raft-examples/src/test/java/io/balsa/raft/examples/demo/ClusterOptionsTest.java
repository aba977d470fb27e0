package io.balsa.raft.examples.demo;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

class ClusterOptionsTest {
  @Test
  void rejectsInvalidPorts() {
    for (String option : new String[] {"--raft-port", "--http-port"}) {
      for (String port : new String[] {"-5", "0", "65533", "70000"}) {
        assertThatThrownBy(() -> parse(option, port))
            .as(port)
            .isInstanceOf(ParameterException.class)
            .hasMessageContainingAll(option, "65532");
      }
      assertThatCode(() -> parse(option, "65532")).doesNotThrowAnyException();
    }
  }

  @Test
  void reportsDirectoryThatCannotBeCreated(@TempDir Path directory) throws IOException {
    Path file = Files.createFile(directory.resolve("file"));
    assertThatThrownBy(
            () -> ClusterDirectory.of(file.resolve("data"), new ProgressPrinter(System.out)))
        .isInstanceOf(IOException.class)
        .hasMessageContaining(file.resolve("data").toString());
  }

  private static void parse(String... args) {
    new CommandLine(ClusterOptions.class).parseArgs(args);
  }
}
