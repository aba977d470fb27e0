import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.partitioningBy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the counter of the README in three processes, the third on the module path. */
class CounterTest {

  @TempDir private Path directory;
  private final List<Process> processes = new ArrayList<>();

  @AfterEach
  void killProcesses() throws InterruptedException {
    for (Process process : processes) {
      process.destroyForcibly().waitFor();
    }
  }

  @Test
  @Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void threeProcessesAgree() throws Exception {
    for (int n = 1; n <= 3; n++) {
      processes.add(start(n));
    }
    Set<Integer> results = new TreeSet<>();
    for (Process process : processes) {
      BufferedReader output = process.inputReader();
      int result = number("after adding 5: ", output.readLine());
      int latest = number("latest value: ", output.readLine());
      assertTrue(result <= latest && latest <= 15, result + ", then " + latest);
      results.add(result);
    }
    assertEquals(Set.of(5, 10, 15), results);
    for (Process process : processes) {
      process.getOutputStream().write('\n');
      process.getOutputStream().flush();
      assertTrue(process.waitFor(2, TimeUnit.MINUTES), "still running after Enter");
      assertEquals(0, process.exitValue());
    }
  }

  private static int number(String label, String line) {
    assertTrue(line != null && line.startsWith(label), "expected \"" + label + "\": " + line);
    return Integer.parseInt(line.substring(label.length()));
  }

  private Process start(int n) throws IOException {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String classPath = System.getProperty("java.class.path");
    List<String> command = new ArrayList<>(List.of(java, "-Xlog:disable"));
    command.addAll(n == 3 ? asModules(classPath) : List.of("-cp", classPath));
    command.addAll(List.of("Counter", Integer.toString(n)));
    return new ProcessBuilder(command)
        .directory(directory.toFile())
        .redirectError(Redirect.INHERIT)
        .start();
  }

  /** Puts the jars on the module path. The counter has no package, so it cannot be a module. */
  private static List<String> asModules(String classPath) {
    Map<Boolean, String> byIsJar =
        Stream.of(classPath.split(File.pathSeparator))
            .collect(partitioningBy(path -> path.endsWith(".jar"), joining(File.pathSeparator)));
    return List.of(
        "--module-path",
        byIsJar.get(true),
        "--add-modules=io.balsa.raft.storage,io.balsa.raft.transport.netty",
        "-cp",
        byIsJar.get(false));
  }
}
