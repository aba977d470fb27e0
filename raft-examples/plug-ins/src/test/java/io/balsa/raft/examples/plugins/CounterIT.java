package io.balsa.raft.examples.plugins;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.examples.demo.FreePorts;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The counter on RocksDB and gRPC stays exact in real processes. */
class CounterIT {
  private static final List<String> FOUNDERS = List.of("n1", "n2", "n3");

  @TempDir Path directory;
  private final Map<String, String> addresses = new TreeMap<>();
  private final Map<String, Process> processes = new TreeMap<>();
  private long expected;

  @Test
  void survivesKillsCatchUpAndAReplacedMember() throws Exception {
    for (int port : FreePorts.find(4)) {
      addresses.put("n" + (addresses.size() + 1), "127.0.0.1:" + port);
    }
    for (String id : FOUNDERS) {
      start(id);
    }
    assertExact();

    // The leader dies while a follower proposes commands.
    String victim = leader();
    String client = victim.equals("n1") ? "n2" : "n1";
    beginToAdd(client, 3000);
    kill(victim);
    assertThat(response(client)).isEqualTo("done");
    assertExact();

    // It needs a snapshot, because the others keep only the log since their previous snapshots.
    for (int round = 0; round < 2; round++) {
      beginToAdd(client, 100);
      assertThat(response(client)).isEqualTo("done");
      assertExact();
      for (String id : processes.keySet()) {
        ask(id, "snapshot");
      }
    }
    start(victim);
    assertExact();
    assertThat(ask(victim, "restored")).isEqualTo(Long.toString(expected));

    // A new node replaces it.
    start("n4");
    ask(client, "replace " + victim + " " + member("n4"));
    kill(victim);
    beginToAdd("n4", 1000);
    assertThat(response("n4")).isEqualTo("done");

    // All die at once. Only their logs have the last commands.
    List<String> members = List.copyOf(processes.keySet());
    processes.values().forEach(Process::destroyForcibly);
    killAll();
    for (String id : members) {
      start(id);
    }
    assertExact();
  }

  private String leader() throws IOException {
    String leader;
    do {
      assertThat(Thread.interrupted()).as("the test has timed out").isFalse();
      leader = ask("n1", "leader");
    } while (!addresses.containsKey(leader));
    return leader;
  }

  private void beginToAdd(String id, int count) throws IOException {
    assertThat(ask(id, "add " + count)).isEqualTo("running");
    expected += count;
  }

  private void assertExact() throws IOException {
    for (String id : processes.keySet()) {
      assertThat(ask(id, "value")).as(id).isEqualTo(Long.toString(expected));
    }
  }

  private String member(String id) {
    return id + "=" + addresses.get(id);
  }

  private void start(String id) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    command.add("-Djava.io.tmpdir=" + directory); // a killed process leaves RocksDB's library there
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    command.add(CounterProcess.class.getName());
    command.addAll(List.of(directory.resolve(id).toString(), id, addresses.get(id)));
    if (FOUNDERS.contains(id)) {
      FOUNDERS.forEach(founder -> command.add(member(founder)));
    }
    Redirect errors = Redirect.appendTo(log(id).toFile());
    processes.put(id, new ProcessBuilder(command).redirectError(errors).start());
  }

  private Path log(String id) {
    return directory.resolve(id + ".log");
  }

  private String ask(String id, String command) throws IOException {
    processes.get(id).outputWriter().append(command).append('\n').flush();
    return response(id);
  }

  private String response(String id) throws IOException {
    String line = processes.get(id).inputReader().readLine();
    if (line == null) {
      throw new AssertionError(id + " has ended:\n" + Files.readString(log(id)));
    }
    return line;
  }

  private void kill(String id) throws InterruptedException {
    processes.remove(id).destroyForcibly().waitFor();
  }

  @AfterEach
  void killAll() throws InterruptedException {
    for (String id : List.copyOf(processes.keySet())) {
      kill(id);
    }
  }
}
