package io.balsa.raft.examples.lecture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Runs a headless browser, or skips the test if none is installed. */
final class Chromium {
  static final Path TARGET = Path.of("target").toAbsolutePath();

  private Chromium() {}

  /** Returns the output of the browser. */
  static String browse(Path profile, String... arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(find(), "--headless", "--disable-gpu"));
    command.addAll(List.of("--disable-background-networking", "--disable-component-update"));
    if (System.getProperty("user.name").equals("root")) {
      command.add("--no-sandbox"); // otherwise, Chromium does not start
    }
    command.add("--user-data-dir=" + profile);
    command.addAll(List.of(arguments));
    Path output = profile.resolve("chromium.out"); // test classes run in parallel
    Process browser =
        new ProcessBuilder(command)
            .redirectOutput(output.toFile())
            .redirectError(TARGET.resolve("chromium.err").toFile())
            .start();
    boolean isDone = browser.waitFor(20, TimeUnit.MINUTES);
    browser.descendants().forEach(ProcessHandle::destroyForcibly);
    browser.destroyForcibly();
    assertThat(isDone).as("Chromium ended").isTrue();
    return Files.readString(output);
  }

  private static String find() {
    Optional<Path> program =
        Stream.of("google-chrome", "chromium") // the latter needs more rights on Ubuntu
            .flatMap(name ->
                Stream.of(System.getenv("PATH").split(File.pathSeparator))
                    .map(folder -> Path.of(folder, name)))
            .filter(Files::isExecutable)
            .findFirst();
    assumeTrue(program.isPresent(), "requires Chromium");
    return program.orElseThrow().toString();
  }

  /**
   * Opens a page, and returns the lines that its script has put in place of the body. Timers run on
   * virtual time, so they neither slow the test down nor depend on the load of the machine.
   */
  static List<String> report(Path profile, String address)
      throws IOException, InterruptedException {
    String page =
        browse(
            profile,
            "--virtual-time-budget=60000",
            "--force-prefers-reduced-motion", // a step of the lecture then ends at once
            "--dump-dom",
            address);
    String body = page.substring(page.lastIndexOf("<body"), page.lastIndexOf("</body>"));
    return body.substring(body.indexOf('>') + 1).strip().lines().toList();
  }
}
