package io.balsa.raft.tests.builds;

import io.balsa.raft.RaftGroup;
import io.balsa.raft.RaftNode;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.coordination.Coordination;
import io.balsa.raft.coordination.CoordinationState;
import io.balsa.raft.jackson.JsonCodec;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.transport.netty.NettyTransport;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Runs a node if {@code --id} is one of the {@code --members}, and otherwise a client. It prints
 * "ready" when it has started, and shuts down when its standard input ends.
 */
public final class Application {
  /** Begins the line of the log that tells why the process has failed. */
  public static final String FAILURE = "FAILURE: ";

  private final Map<String, String> options = new HashMap<>();
  private final Map<String, String> addresses = new TreeMap<>();
  private final String process;
  private final Path directory;

  private Application(String[] args) {
    for (int i = 0; i < args.length; i += 2) {
      options.put(args[i], args[i + 1]);
    }
    for (String member : options.get("--members").split(",", -1)) {
      String[] parts = member.split("=", 2);
      addresses.put(parts[0], parts[1]);
    }
    process = options.get("--process");
    directory = Path.of(options.get("--directory"));
  }

  public static void main(String[] args) {
    try {
      new Application(args).run();
    } catch (Exception | LinkageError | AssertionError e) {
      e.printStackTrace();
      System.err.println(FAILURE + e);
      System.exit(1);
    }
  }

  private void run() throws IOException, InterruptedException, URISyntaxException {
    checkBuild();
    String id = options.get("--id");
    if (addresses.containsKey(id)) {
      runNode(id);
    } else {
      runClient();
    }
  }

  /** Fails if a module comes from elsewhere, such as the other build or Maven's repository. */
  private void checkBuild() throws URISyntaxException {
    Path tree = Path.of(options.get("--tree"));
    for (Class<?> type :
        List.of(
            RaftNode.class,
            FileStorage.class,
            RaftClient.class,
            Coordination.class,
            JsonCodec.class)) {
      Path source = Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
      Workload.check(
          tree.relativize(source).toString().startsWith("raft-"), type + " comes from " + source);
    }
  }

  private void runNode(String id) throws IOException, InterruptedException {
    Tally checkpoints = new Tally(directory, process, Tally.CHECKPOINTS);
    CoordinationState locks = new CoordinationState();
    try (RaftNode<Accounts> node =
            RaftNode.builder(id, new Accounts(isSet("--digest"), checkpoints))
                .decorate(locks::combinedWith)
                .members(options.get("--members").split(",", -1))
                .storage(FileStorage.open(Path.of(options.get("--data"))))
                .transport(NettyTransport.insecure(addresses.get(id)))
                .retainedLog(0)
                .start();
        Coordination coordination = Coordination.of(node, locks)) {
      System.out.println("ready");
      if (isSet("--workloads")) {
        node.ready().join();
      }
      work(node, coordination);
    }
  }

  private void runClient() throws IOException, InterruptedException {
    try (RaftClient client =
            RaftClient.builder(addresses.values().toArray(String[]::new)).insecure().open();
        Coordination coordination = Coordination.connect(client)) {
      System.out.println("ready");
      work(client, coordination);
    }
  }

  private void work(RaftGroup group, Coordination coordination)
      throws IOException, InterruptedException {
    WorkloadRunner runner = new WorkloadRunner();
    if (isSet("--workloads")) {
      // The first use of Jackson takes seconds on a busy machine, which is no outage.
      Accounts.FIND.encode(process);
      for (String name : Workload.NAMES) {
        Workload workload = Workload.of(name, process, group, coordination, directory);
        runner.start(name, workload, new Tally(directory, process, name));
      }
    }
    System.in.transferTo(OutputStream.nullOutputStream());
    runner.stop();
  }

  private boolean isSet(String option) {
    return Boolean.parseBoolean(options.get(option));
  }
}
