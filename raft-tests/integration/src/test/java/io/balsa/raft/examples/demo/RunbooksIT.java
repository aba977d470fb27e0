package io.balsa.raft.examples.demo;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cli.Balsa;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.examples.common.Outcome;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Takes one cluster of processes through the runbooks. Bash runs the page's code blocks, with local
 * addresses and paths in place of the printed ones. The test does the steps in between as an
 * operator would: it starts and stops nodes, moves their files and edits their member list.
 */
@DisabledOnOs(OS.WINDOWS)
class RunbooksIT {
  private static final Path PAGE = Path.of("../../docs/operate/runbooks.md");
  private static final Pattern BLOCK = Pattern.compile("(?s)```sh\n(.*?)```");
  private static final Pattern ADDRESS = Pattern.compile("host(\\d):7001");
  private static final Pattern NEW_CLUSTER = Pattern.compile("new cluster ([0-9a-f-]{36})");

  private record Result(int exitCode, String output) {}

  @TempDir private Path directory;

  private final HttpClient http = RemoteNode.httpClient();
  private final Map<String, NodeProcess> running = new TreeMap<>();

  /** The configured member list: the addresses as the page prints them, by node id. */
  private final Map<String, String> members = new TreeMap<>();

  /** The code blocks of the current procedure that have not run yet. */
  private final Queue<String> blocks = new ArrayDeque<>();

  private List<Integer> ports;
  private String newCluster = "";
  private long count;

  @AfterEach
  void killAll() throws InterruptedException {
    for (NodeProcess node : running.values()) {
      node.kill();
    }
    running.clear();
  }

  @Test
  void proceduresKeepTheData() throws Exception {
    ports = FreePorts.find(10);
    members.put("n1", "host1:7001");
    start("n1");
    write();

    growFromOneNode();
    diskLost();
    long backedUp = backup();
    replaceANode();
    changeAnAddress();
    restoreIntoTheWrongDirectory();
    restore(backedUp);
    majorityLost();
  }

  private void growFromOneNode() throws Exception {
    open("Grow from one node");
    runNextBlock();
    listThreeNodes();
    start("n2", "n3");
    runNextBlock();
    check();
  }

  /** Hits the node that began alone, and would bootstrap again with its first list. */
  private void diskLost() throws Exception {
    open("Disk lost");
    running.remove("n1").kill();
    empty("n1");
    assertThat(bash(blocks.remove()).exitCode()).isOne();
    start("n1");
    check();
  }

  private long backup() throws Exception {
    open("Backup");
    runNextBlock();
    runNextBlock();
    return count;
  }

  private void replaceANode() throws Exception {
    open("Replace a node");
    members.put("n4", "host4:7001");
    start("n4");
    runNextBlock();
    running.remove("n3").close();
    members.remove("n3");
    check();
  }

  private void changeAnAddress() throws Exception {
    open("Change addresses");
    runNextBlock();
    runNextBlock();
    running.remove("n1").close();
    members.put("n1", "host9:7001");
    start("n1");
    check();
  }

  /** Both checks must notice that n1 does not use the restored directory. */
  private void restoreIntoTheWrongDirectory() throws Exception {
    restoreFirstNode();
    Files.move(directory.resolve("n1/data"), directory.resolve("wrong"));
    start("n1");
    assertThat(bash(blocks.remove()).exitCode()).isOne();

    start("n2", "n3");
    run("balsa status --wait=600"); // an empty cluster is healthy
    assertThat(bash(blocks.remove()).exitCode()).isOne();
  }

  private void restore(long backedUp) throws Exception {
    restoreFirstNode();
    start("n1");
    repeatNextBlockUntilItSucceeds();
    start("n2", "n3");
    count = backedUp;
    check();
  }

  private void restoreFirstNode() throws Exception {
    open("Restore a backup");
    runNextBlock();
    killAll();
    empty("n1", "n2", "n3", "n4");
    listThreeNodes();
    runNextBlock();
  }

  private void majorityLost() throws Exception {
    open("Majority lost");
    killAll();
    empty("n2", "n3");
    run("mkdir copies; cp -R data/n1 copies/n1");
    runNextBlock();
    runNextBlock();
    start("n1");
    repeatNextBlockUntilItSucceeds();
    start("n2", "n3");
    runNextBlock();
    check();
  }

  /** Runs the procedure's final check, and then checks the members and each node's data. */
  private void check() throws Exception {
    runNextBlock();
    List<String> voters = List.copyOf(members.keySet());
    for (NodeProcess node : running.values()) {
      RemoteNode remote = node.remote(http, Await.LIMIT);
      Await.until("the voters " + voters, () -> remote.status().members().areVoters(voters));
    }
    assertThat(blocks).as("blocks that did not run").isEmpty();
    write();
  }

  /** Adds one to the count, and expects every node to have this write and all earlier ones. */
  private void write() throws Exception {
    try (RaftClient client =
        RaftClient.builder(addresses().split(",")).insecure().requestTimeout(Await.LIMIT).open()) {
      client.propose(new byte[1]).join();
    }
    count++;
    for (NodeProcess node : running.values()) {
      RemoteCounter counter = new RemoteCounter(node.remote(http, Await.LIMIT));
      assertThat(counter.get()).as(node.id()).isEqualTo(new Outcome.Executed<>(count));
    }
  }

  private void listThreeNodes() {
    members.clear();
    members.putAll(Map.of("n1", "host1:7001", "n2", "host2:7001", "n3", "host3:7001"));
  }

  private void start(String... ids) throws Exception {
    List<String> list =
        members.keySet().stream().map(id -> id + "=" + local(members.get(id))).toList();
    for (String id : ids) {
      Path home = directory.resolve(id);
      NodeProcess node =
          new NodeProcess(
              DiskCounterNode.class,
              new NodeProcess.Config(id, list, false, home, FreePorts.find(1).get(0)),
              List.of("--database=" + home.resolve("database"), "--election-timeout=3000"));
      node.start();
      running.put(id, node);
    }
    for (String id : ids) {
      running.get(id).awaitReady();
    }
  }

  private void empty(String... ids) throws IOException {
    for (String id : ids) {
      ClusterDirectory.delete(directory.resolve(id));
    }
  }

  private void open(String heading) throws IOException {
    assertThat(blocks).as("blocks that did not run").isEmpty();
    String section = Files.readString(PAGE).split("# " + heading + "\n")[1].split("\n##")[0];
    BLOCK.matcher(section).results().forEach(block -> blocks.add(block.group(1)));
  }

  private void runNextBlock() throws Exception {
    run(blocks.remove());
  }

  private void repeatNextBlockUntilItSucceeds() throws Exception {
    String block = blocks.remove();
    Await.until(block, () -> bash(block).exitCode() == 0);
  }

  private void run(String commands) throws Exception {
    Result result = bash(commands);
    assertThat(result.exitCode()).as("%s%n%s", commands, result.output()).isZero();
    NEW_CLUSTER.matcher(result.output()).results().forEach(id -> newCluster = id.group(1));
  }

  private Result bash(String commands) throws IOException, InterruptedException {
    String java = NodeProcess.java().stream().collect(joining("' '", "'", "'"));
    String tool = "balsa() { %s %s \"$@\"; }; ".formatted(java, Balsa.class.getName());
    Path output = directory.resolve("output.txt");
    ProcessBuilder shell =
        new ProcessBuilder("bash", "-ec", tool + local(commands))
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    shell.environment().put("BALSA_NODES", addresses());
    return new Result(shell.start().waitFor(), Files.readString(output));
  }

  private String addresses() {
    return local(String.join(",", members.values()));
  }

  private String local(String text) {
    return ADDRESS
        .matcher(text)
        .replaceAll(host -> "127.0.0.1:" + ports.get(Integer.parseInt(host.group(1))))
        .replace("data/n1", "n1/data")
        .replace("CLUSTER_ID", newCluster);
  }
}
