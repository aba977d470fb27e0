package io.balsa.raft.tests.requests;

import static io.balsa.raft.tests.requests.LargeResultsProcess.LARGE;
import static io.balsa.raft.tests.requests.LargeResultsProcess.SMALL;
import static io.balsa.raft.tests.requests.LargeResultsProcess.executed;
import static io.balsa.raft.tests.requests.LargeResultsProcess.request;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.client.RaftClient;
import io.balsa.raft.examples.demo.FreePorts;
import io.balsa.raft.tests.requests.LargeResultsProcess.Flood;
import io.balsa.raft.tests.requests.LargeResultsProcess.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Small requests with results of 900 KiB flood three processes with heaps of 256 MiB. */
class LargeResultsIT {
  static final Duration MINUTE = Duration.ofMinutes(1);

  @TempDir private Path directory;
  private final List<Process> processes = new ArrayList<>();
  private final List<RaftClient> clients = new ArrayList<>();
  private String[] addresses;

  @AfterEach
  void stop() {
    clients.forEach(RaftClient::close);
    processes.forEach(process -> process.toHandle().destroyForcibly()); // keeps its streams open
    processes.forEach(process -> process.onExit().join());
  }

  @ParameterizedTest
  @EnumSource(names = {"READS", "WAITING_QUERIES"})
  void allOf500ReadsSucceed(Flood flood) throws IOException {
    start("node");

    List<Outcome> outcomes = flood.run(List.of(client().withTimeout(MINUTE)), 500);

    assertThat(outcomes).containsOnly(Outcome.SUCCEEDED);
    assertAllWork();
  }

  @Tag("timing")
  @ParameterizedTest
  @CsvSource({"node, 1", "node, 20", "host, 1", "host, 20"})
  void floodsOfClientsHarmNoNodeAndNoOtherClient(String kind, int count) throws IOException {
    start(kind);
    List<RaftClient> flooding = new ArrayList<>();
    while (flooding.size() < count) {
      flooding.add(client());
    }
    RaftClient other = client().withTimeout(MINUTE);

    for (Flood flood : List.of(Flood.READS, Flood.WAITING_QUERIES, Flood.COMMANDS)) {
      long before = executed(other);
      var running = CompletableFuture.supplyAsync(() -> flood.run(flooding, 5_000));
      List<Outcome> small = new ArrayList<>();
      do {
        small.addAll(proposeSmall(other));
      } while (!running.isDone());

      assertAllWork();
      assertThat(running.join()).as("%s", flood).contains(Outcome.SUCCEEDED);
      assertThat(small).as("beside %s", flood).doesNotContain(Outcome.MAYBE_EXECUTED);
      assertThat(executed(other) - before)
          .as("executed commands")
          .isLessThanOrEqualTo(5_000 - Collections.frequency(running.join(), Outcome.NOT_EXECUTED));
      for (RaftClient client : flooding) {
        assertThat(client.withTimeout(MINUTE).propose(request(LARGE, 0)).join()).hasSize(LARGE);
      }
    }
  }

  private static List<Outcome> proposeSmall(RaftClient client) {
    List<CompletableFuture<Outcome>> started =
        Stream.generate(() -> Outcome.of(client.propose(request(SMALL, 0)))).limit(100).toList();
    return started.stream().map(CompletableFuture::join).toList();
  }

  @Tag("timing")
  @ParameterizedTest
  @CsvSource({"node, true", "node, false", "host, true", "host, false"})
  void floodsOfLocalCallersHarmNoNode(String kind, boolean isOnLeader) throws IOException {
    start(kind);
    RaftClient client = client().withTimeout(MINUTE);

    for (Flood flood : Flood.values()) {
      tell(processes.get((leader(client) + (isOnLeader ? 0 : 1)) % 3), flood.name());
      assertAllWork();
    }
  }

  private int leader(RaftClient client) {
    return Stream.generate(() -> client.clusterStatus().join().leader())
        .filter(Objects::nonNull)
        .mapToInt(leader -> List.of(addresses).indexOf(leader.address()))
        .findFirst()
        .orElseThrow();
  }

  private void start(String kind) throws IOException {
    addresses = FreePorts.find(3).stream().map(port -> "127.0.0.1:" + port).toArray(String[]::new);
    for (int i = 0; i < 3; i++) {
      List<String> command = new ArrayList<>();
      command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
      command.addAll(List.of("-Xmx256m", "-XX:+ExitOnOutOfMemoryError"));
      command.addAll(List.of("-cp", System.getProperty("java.class.path")));
      command.addAll(List.of(LargeResultsProcess.class.getName(), kind));
      command.addAll(List.of(directory.resolve("n" + i).toString(), Integer.toString(i)));
      IntStream.range(0, 3).forEach(n -> command.add("n" + n + "=" + addresses[n]));
      Process process = new ProcessBuilder(command).start();
      processes.add(process);
      new Thread(() -> process.errorReader().lines().forEach(System.err::println)).start();
    }
    for (Process process : processes) {
      assertThat(process.inputReader().readLine()).isEqualTo("ready");
    }
  }

  private RaftClient client() throws IOException {
    RaftClient client = RaftClient.builder(addresses).insecure().open();
    clients.add(client);
    return client;
  }

  private void assertAllWork() throws IOException {
    for (Process process : processes) {
      tell(process, "");
    }
  }

  private static void tell(Process process, String line) throws IOException {
    if (process.isAlive()) { // otherwise, its output has the reason
      process.outputWriter().append(line).append('\n').flush();
    }
    assertThat(process.inputReader().readLine()).as(line).isEqualTo("ready");
  }
}
