package io.balsa.raft.examples.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the executable jar, whose class loader no other test uses. */
class PackagedServiceIT {
  @Test
  void doesNotStartWithAMisspelledProfile(@TempDir Path directory) throws Exception {
    Path log = directory.resolve("log");
    Process service =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-jar",
                "target/jobs.jar",
                "--server.port=0",
                "--spring.profiles.active=clutser")
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      while (!service.waitFor(50, TimeUnit.MILLISECONDS)) {
        assertThat(Files.readString(log)).doesNotContain("Started JobService");
      }
      assertThat(service.exitValue()).isNotZero();
      assertThat(Files.readString(log)).contains("FAILED TO START", "--balsa.members=");
    } finally {
      service.destroyForcibly().waitFor();
    }
  }

  @Test
  void trainingRunNeedsNoPropertiesAndLeavesOnlyTheCache(
      @TempDir Path image, @TempDir Path temporary) throws Exception {
    Path log = temporary.resolve("log");
    Process service =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:AOTCacheOutput=jobs.aot",
                "-Dspring.context.exit=onRefresh",
                "-Djava.io.tmpdir=" + temporary,
                "-jar",
                Path.of("target/jobs.jar").toAbsolutePath().toString())
            .directory(image.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      int exitCode = service.waitFor();
      assertThat(exitCode).as(Files.readString(log)).isZero();
      assertThat(image.toFile().list()).containsExactly("jobs.aot");
      assertThat(temporary).isDirectoryNotContaining("glob:**/balsa*");
    } finally {
      service.destroyForcibly().waitFor();
    }
  }
}
