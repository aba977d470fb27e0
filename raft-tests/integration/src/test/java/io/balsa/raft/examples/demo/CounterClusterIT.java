package io.balsa.raft.examples.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.examples.common.ExitCode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The demonstration as a user runs it, also when it is interrupted. */
class CounterClusterIT {
  private static final int TERMINAL_WIDTH = 100;

  @TempDir private Path directory;
  private Process launcher;
  private List<ProcessHandle> nodes = List.of();

  @AfterEach
  void stop() {
    launcher.destroyForcibly();
    nodes.forEach(ProcessHandle::destroyForcibly);
  }

  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void losesNothingAndContinuesInTheNextRun() throws Exception {
    int first = FreePorts.find(2 * Cluster.PORTS).get(0);
    List<String> arguments =
        List.of(
            "--data",
            directory.resolve("kept").toString(),
            "--raft-port",
            Integer.toString(first),
            "--http-port",
            Integer.toString(first + Cluster.PORTS));
    List<String> staying = new ArrayList<>(arguments);
    staying.add("--stay");
    start(staying);
    awaitOutput("java @\\S+start-n3\n");
    assertThat(output()).contains("Ctrl-C or run: kill " + launcher.pid() + "\n");
    String text = output().substring(0, output().indexOf("\nThe cluster keeps running"));
    assertThat(text)
        .matches(CounterClusterIT::termsOfLeadersRise, "a later leader has a higher term")
        .containsPattern("acknowledged [0-9,]+ ms after the kill")
        .containsPattern("acknowledged increments +[1-9][0-9,]*\n")
        .containsPattern("n4 became a voter after [0-9,]+ ms")
        .containsPattern("n[123] received the data again")
        .containsPattern("n[123] installed a snapshot up to index [1-9]")
        .containsSubsequence(
            "killing the leader",
            "starting n4 with an empty directory",
            "deleting its data",
            "the others take two snapshots",
            "installed a snapshot",
            "removed n4",
            "No acknowledged increment was lost")
        .doesNotContain("Exception", "earlier run");
    assertThat(text.lines()).hasSizeBetween(30, 48).allMatch(l -> l.length() <= TERMINAL_WIDTH);

    useClient();
    launcher.getOutputStream().close();
    assertThat(exitCode()).as("exit code at the end of the input").isZero();
    awaitNoNodes();

    start(arguments);
    awaitOutput("starts at [1-9][0-9,]*, the value of an earlier run");
    launcher.destroyForcibly().waitFor();
    awaitNoNodes(); // also after the end of a process that cannot stop them
  }

  private static boolean termsOfLeadersRise(String text) {
    List<Integer> terms =
        Pattern.compile("elected leader in term ([0-9]+)")
            .matcher(text)
            .results()
            .map(leader -> Integer.valueOf(leader.group(1)))
            .toList();
    return terms.size() == 2 && terms.get(0) < terms.get(1);
  }

  private void useClient() throws Exception {
    long value = Long.parseLong(client("get"));
    assertThat(client("increment", "--by", "5")).isEqualTo(Long.toString(value + 5));
    ProcessHandle.of(pidOf("n1")).orElseThrow().destroyForcibly();
    assertThat(client("increment")).as("of another node").isEqualTo(Long.toString(value + 6));
    assertThat(run("balsa", 1, "status")).contains("n1 does not respond", "leader");
    Process restarted = program("start-n1");
    try {
      Await.until("n1 to run again", () -> program("balsa", "status").waitFor() == 0);
    } finally {
      restarted.destroyForcibly().waitFor();
    }
  }

  private String client(String... arguments) throws IOException, InterruptedException {
    List<String> patient = new ArrayList<>(List.of(arguments));
    patient.addAll(List.of("--timeout", "600000")); // other programs may use the machine
    return run("client", 0, patient.toArray(String[]::new));
  }

  /** Starts a program with the command that the demonstration printed. */
  private Process program(String name, String... arguments) throws IOException {
    Matcher found = Pattern.compile("java (@\\S+" + name + ")").matcher(output());
    assertThat(found.find()).isTrue();
    List<String> command =
        new ArrayList<>(List.of(NodeProcess.java().get(0), "-Xlog:disable", found.group(1)));
    command.addAll(List.of(arguments));
    return new ProcessBuilder(command).redirectErrorStream(true).start();
  }

  private String run(String program, int exitCode, String... arguments)
      throws IOException, InterruptedException {
    Process process = program(program, arguments);
    String printed =
        new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    assertThat(process.waitFor()).as(printed).isEqualTo(exitCode);
    return printed;
  }

  private long pidOf(String id) throws IOException {
    Matcher found = Pattern.compile("kill -9 (\\d+)\n.*start-" + id).matcher(output());
    assertThat(found.find()).isTrue();
    return Long.parseLong(found.group(1));
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void stopsNodesAndDeletesDataOnSigterm() throws Exception {
    start(List.of());
    awaitOutput("incrementing the counter");
    launcher.destroy();
    assertThat(exitCode()).isEqualTo(128 + 15);
    awaitNoNodes();
    try (Stream<Path> files = Files.list(directory)) {
      assertThat(files.map(p -> p.getFileName().toString())).containsExactly("output");
    }
    assertThat(output()).doesNotContain("FAILED", "Exception");
  }

  @Test
  void reportsPortInUse() throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String port = Integer.toString(taken.getLocalPort());
      String free = Integer.toString(FreePorts.find(Cluster.PORTS).get(0));
      start(List.of("--stay", "--http-port", port, "--raft-port", free));
      assertThat(exitCode()).isEqualTo(ExitCode.FAILED);
      assertThat(output()).contains("FAILED: port", port, "--http-port").doesNotContain("\tat ");
    }
  }

  private void start(List<String> arguments) throws IOException {
    List<String> command = new ArrayList<>(NodeProcess.java());
    command.add(1, "-Djava.io.tmpdir=" + directory);
    command.add(CounterCluster.class.getName());
    command.addAll(arguments);
    launcher =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("output").toFile())
            .start();
  }

  private String output() throws IOException {
    return Files.readString(directory.resolve("output"));
  }

  /** The time limit applies to each line of the output, which takes as long as it takes. */
  private void awaitOutput(String pattern) throws Exception {
    Pattern expected = Pattern.compile(pattern);
    String text = output();
    while (launcher.isAlive() && !expected.matcher(text).find()) {
      String before = text;
      Await.until(
          "the output after: " + before, () -> !output().equals(before) || !launcher.isAlive());
      text = output();
    }
    assertThat(output()).containsPattern(expected);
    nodes = launcher.children().toList();
    assertThat(nodes).hasSize(Cluster.SIZE);
  }

  private void awaitNoNodes() throws Exception {
    Await.until("the nodes to exit", () -> nodes.stream().noneMatch(ProcessHandle::isAlive));
  }

  private int exitCode() throws Exception {
    assertThat(launcher.waitFor(Await.LIMIT.toSeconds(), TimeUnit.SECONDS)).as("exited").isTrue();
    return launcher.exitValue();
  }
}
