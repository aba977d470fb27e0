package io.balsa.raft.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cli.output.ExitCode;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Another operator watches a rolling restart with the tool. */
@Tag("slow")
class RollingRestartTest {
  private static final List<String> NODES = List.of("n1", "n2", "n3");

  @TempDir Path directory;
  private final Queue<String> mistakes = new ConcurrentLinkedQueue<>();
  private String addresses;

  /** The node that is certainly stopped now, or null. */
  private volatile String stopped;

  private volatile boolean done;

  @Test
  void showsNoNodeAsSafeToStopWhileAnotherOneIsStopped() throws Exception {
    try (LocalCluster cluster = new LocalCluster(directory)) {
      addresses = String.join(",", NODES.stream().map(cluster::address).toList());
      Thread watcher = new Thread(this::watch);
      watcher.start();
      try {
        for (String node : NODES) {
          assertThat(balsa(List.of(ExitCode.OK), "can-stop", node, "--wait=60")).isZero();
          cluster.stop(node);
          stopped = node;
          for (String other : NODES) {
            balsa(List.of(ExitCode.NO), "can-stop", other);
          }
          stopped = null;
          cluster.start(node);
        }
      } finally {
        done = true;
        watcher.join();
      }
      assertThat(mistakes).isEmpty();
    }
  }

  private void watch() {
    while (!done) {
      balsa(List.of(ExitCode.OK, ExitCode.NO), "status");
      for (String node : NODES) {
        String before = stopped;
        int code = balsa(List.of(ExitCode.OK, ExitCode.NO), "can-stop", node);
        if (code == ExitCode.OK && before != null && before.equals(stopped)) {
          mistakes.add("can-stop permits to stop %s while %s is stopped".formatted(node, before));
        }
      }
    }
  }

  private int balsa(List<Integer> expectedCodes, String... command) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    PrintStream printer = new PrintStream(out, true, UTF_8);
    String[] args = new String[command.length + 1];
    System.arraycopy(command, 0, args, 0, command.length);
    args[command.length] = "--nodes=" + addresses;
    int code = Balsa.run(printer, printer, args);
    String text = out.toString(UTF_8);
    if (!expectedCodes.contains(code) || text.contains("Exception") || text.contains("\tat ")) {
      mistakes.add("%s: exit code %d: %s".formatted(List.of(command), code, text));
    }
    return code;
  }
}
