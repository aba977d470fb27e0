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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Takes clusters of processes through the runbooks. Bash runs the page's code blocks, with local
 * addresses and paths in place of the printed ones. The test does the steps in between as an
 * operator would: it starts and stops nodes, moves their files and edits their member list. As in
 * production, the permission to bootstrap has expired after the first start.
 */
@DisabledOnOs(OS.WINDOWS)
class RunbooksIT {
  private static final Path PAGE = Path.of("../../docs/operate/runbooks.md");
  private static final Pattern BLOCK = Pattern.compile("(?s)```sh\n(.*?)```");
  private static final Pattern ADDRESS = Pattern.compile("host(\\d):7001");
  private static final String PERMITTED = "--bootstrap-until=9999-12-31";
  private static final String EXPIRED = "--bootstrap-until=2020-01-01";

  private record Result(int exitCode, String output) {}

  @TempDir private Path directory;

  private final HttpClient http = RemoteNode.httpClient();
  private final Map<String, NodeProcess> running = new TreeMap<>();

  /** The configured member list: the addresses as the page prints them, by node id. */
  private final Map<String, String> members = new TreeMap<>();

  /** The code blocks of the current procedure that have not run yet. */
  private final Queue<String> blocks = new ArrayDeque<>();

  private List<Integer> ports;
  private long count;

  @BeforeEach
  void findPorts() throws IOException {
    ports = FreePorts.find(10);
  }

  @AfterEach
  void killAll() throws InterruptedException {
    for (NodeProcess node : running.values()) {
      node.kill();
    }
    running.clear();
  }

  @Test
  void maintenanceKeepsTheData() throws Exception {
    members.put("n1", "host1:7001");
    startWith(List.of(PERMITTED), "n1");
    write();

    growFromOneNode();
    diskLost();
    rollingRestartHaltsAtANodeThatIsDown();
    addALearner();
    removeANode();
    addANode();
    removeANode();
    replaceANode();
    changeAnAddress();
  }

  @Test
  void recoveriesKeepTheSurvivingData() throws Exception {
    bootstrapThreeNodes();
    long backedUp = backup();
    write();

    restoreIntoTheWrongDirectory();
    count = backedUp;
    restore();
    long lostIndex = majorityLost();
    // A fencing token is the index of the command that granted the lock.
    assertThat(commitIndex("n1")).isGreaterThan(lostIndex);
    allAddressesChange();
    wrongDigest();
  }

  @Test
  void wrongReplicasAreRepaired() throws Exception {
    bootstrapThreeNodes();
    rebuildADivergedReplica();
    twoClusters();
  }

  private void bootstrapThreeNodes() throws Exception {
    listThreeNodes();
    startWith(List.of(PERMITTED), "n1", "n2", "n3");
    run("balsa status --wait=600");
    write();
  }

  private void growFromOneNode() throws Exception {
    open("Grow from one node");
    runNextBlock();
    listThreeNodes();
    start("n2", "n3");
    runNextBlock();
    check();
  }

  /** Hits the node that began alone, and that the operator has left with its first member list. */
  private void diskLost() throws Exception {
    open("Disk lost");
    running.remove("n1").kill();
    empty("n1");
    assertThat(bash(blocks.remove()).exitCode()).isOne();
    members.keySet().retainAll(List.of("n1"));
    start("n1");
    listThreeNodes();
    check();
  }

  private void rollingRestartHaltsAtANodeThatIsDown() throws Exception {
    open("Rolling restart");
    String loop = "ssh() { echo restarting $1; }; " + blocks.remove();
    running.remove("n1").close();
    Result halted = bash(loop.replace("--wait=120", "--wait=1"));
    assertThat(halted.exitCode()).isOne();
    assertThat(halted.output()).doesNotContain("restarting");

    start("n1");
    assertThat(run(loop)).contains("restarting host3");
  }

  private void addALearner() throws Exception {
    open("Add a learner");
    runNextBlock();
    members.put("n4", "host4:7001");
    start("n4");
    assertThat(runNextBlock()).containsPattern("n4 .*learner");
    write();
  }

  private void addANode() throws Exception {
    open("Add a node");
    members.put("n4", "host4:7001");
    start("n4");
    runNextBlock();
    check();
  }

  private void removeANode() throws Exception {
    open("Remove a node");
    runNextBlock();
    running.remove("n4").close();
    members.remove("n4");
    run("balsa status --wait=600");
    empty("n4");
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

  private long backup() throws Exception {
    open("Backup");
    runNextBlock();
    runNextBlock();
    return count;
  }

  /** Both checks must notice that n1 does not use the restored directory. */
  private void restoreIntoTheWrongDirectory() throws Exception {
    restoreFirstNode();
    Files.move(directory.resolve("n1/data"), directory.resolve("wrong"));
    start("n1");
    assertThat(bash(blocks.remove()).exitCode()).isOne();

    start("n2", "n3");
    assertThat(bash(blocks.remove().replace("--wait=600", "--wait=8")).exitCode()).isOne();
  }

  private void restore() throws Exception {
    restoreFirstNode();
    start("n1");
    repeatNextBlockUntilItSucceeds();
    start("n2", "n3");
    check();
  }

  private void restoreFirstNode() throws Exception {
    open("Restore a backup");
    runNextBlock();
    killAll();
    empty("n1", "n2", "n3");
    runNextBlock();
  }

  /** Returns the index of the last write, which the survivor has missed. */
  private long majorityLost() throws Exception {
    running.remove("n1").close();
    long survived = count;
    for (int i = 0; i < 20; i++) {
      write();
    }
    long lostIndex = commitIndex("n2");
    killAll();
    empty("n2", "n3");
    count = survived;
    recover("n1");
    return lostIndex;
  }

  private void allAddressesChange() throws Exception {
    killAll();
    ports = FreePorts.find(10);
    recover("n1", "n2", "n3");
  }

  private void recover(String... survivors) throws Exception {
    open("Majority lost");
    run("rm -rf copies; mkdir copies");
    for (String id : survivors) {
      run("cp -R %s/data copies/%s".formatted(id, id));
    }
    runNextBlock();
    runNextBlock();
    start("n1");
    repeatNextBlockUntilItSucceeds();
    empty("n2", "n3");
    start("n2", "n3");
    runNextBlock();
    check();
  }

  private void rebuildADivergedReplica() throws Exception {
    running.remove("n1").close();
    startFirstNodeWithAWrongDigest();
    open("Rebuild a diverged replica");
    running.remove("n1").close();
    empty("n1");
    start("n1");
    check();
  }

  /** A replica that diverges when it restores a snapshot gets the marker file. */
  private void wrongDigest() throws Exception {
    running.remove("n1").close();
    empty("n1");
    startFirstNodeWithAWrongDigest();
    open("Wrong digest");
    running.remove("n1").close();
    runNextBlock();
    restartAllWith("--digest=NONE");
    runNextBlock();
    restartAllWith("--digest=RIGHT");
    write();
    run("balsa status --wait=600");
  }

  private void startFirstNodeWithAWrongDigest() throws Exception {
    startWith(List.of(EXPIRED, "--digest=WRONG"), "n1");
    RemoteNode node = running.get("n1").remote(http, Await.LIMIT);
    try (RaftClient client = clientOf(local("host2:7001,host3:7001"))) {
      Await.until(
          "the divergence of n1",
          () -> {
            increment(client); // nodes compare their states only while commands run
            return node.status().health().contains("DIVERGED");
          });
    }
  }

  private void restartAllWith(String option) throws Exception {
    for (String id : members.keySet()) {
      if (running.containsKey(id)) {
        run("balsa can-stop %s --wait=120".formatted(id));
        running.remove(id).close();
      }
      startWith(List.of(EXPIRED, option), id);
    }
    run("balsa status --wait=600");
  }

  /** While it is cut off, n1 loses its disk and starts alone, with a valid permission. */
  private void twoClusters() throws Exception {
    killAll();
    empty("n1");
    members.keySet().retainAll(List.of("n1"));
    startWith(List.of(PERMITTED), "n1");
    run("balsa status --wait=600");
    listThreeNodes();
    start("n2", "n3");
    assertThat(bash("balsa status").output()).contains("TWO_CLUSTERS");

    open("Two clusters");
    runNextBlock();
    running.remove("n1").close();
    empty("n1");
    start("n1");
    run("balsa status --wait=600"); // n1 is still a member, so adding it must do no harm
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
    try (RaftClient client = clientOf(addresses())) {
      increment(client);
    }
    for (NodeProcess node : running.values()) {
      RemoteCounter counter = new RemoteCounter(node.remote(http, Await.LIMIT));
      assertThat(counter.get()).as(node.id()).isEqualTo(new Outcome.Executed<>(count));
    }
  }

  private void increment(RaftClient client) {
    client.propose(new byte[1]).join();
    count++;
  }

  private static RaftClient clientOf(String addresses) throws IOException {
    return RaftClient.builder(addresses.split(",")).insecure().requestTimeout(Await.LIMIT).open();
  }

  private long commitIndex(String id) throws Exception {
    return running.get(id).remote(http, Await.LIMIT).status().commitIndex();
  }

  private void listThreeNodes() {
    members.clear();
    members.putAll(Map.of("n1", "host1:7001", "n2", "host2:7001", "n3", "host3:7001"));
  }

  private void start(String... ids) throws Exception {
    startWith(List.of(EXPIRED), ids);
  }

  private void startWith(List<String> options, String... ids) throws Exception {
    List<String> list =
        members.keySet().stream().map(id -> id + "=" + local(members.get(id))).toList();
    for (String id : ids) {
      Path home = directory.resolve(id);
      List<String> arguments = new ArrayList<>(options);
      arguments.add("--database=" + home.resolve("database"));
      arguments.add("--election-timeout=3000");
      NodeProcess node =
          new NodeProcess(
              DiskCounterNode.class,
              new NodeProcess.Config(id, list, false, home, FreePorts.find(1).get(0)),
              arguments);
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

  private String runNextBlock() throws Exception {
    return run(blocks.remove());
  }

  private void repeatNextBlockUntilItSucceeds() throws Exception {
    String block = blocks.remove();
    Await.until(block, () -> bash(block).exitCode() == 0);
  }

  private String run(String commands) throws Exception {
    Result result = bash(commands);
    assertThat(result.exitCode()).as("%s%n%s", commands, result.output()).isZero();
    return result.output();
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
        .replace("data/n1", "n1/data");
  }
}
