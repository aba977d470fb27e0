package io.balsa.raft.benchmarks;

import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.model.Role;
import io.balsa.raft.storage.FileHostStorage;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.transport.netty.NettyTransport;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/**
 * Runs a member of a {@link ProcessCluster}: a node for one group, otherwise a host. It responds to
 * each line of the standard input with a number, and shuts down when the input ends.
 *
 * <p>Arguments: {@code ID=ADDRESS DIRECTORY GROUPS MEBIBYTES MEMBER...}.
 */
public final class MemberMain {
  /** The first word of a line. */
  enum Request {
    /** Waits until each group has all voters, and this member has caught up. */
    READY,
    /** The number of groups that this member leads. */
    LEADERSHIPS,
    /** Transfers the leadership of each group to this member. */
    LEAD,
    /** The total of all accounts in the replicas of this member. */
    TOTAL,
    /** The number of local reads. The reads in flight and the seconds follow. */
    READS,
    HEAP_BYTES,
    LIVE_BYTES,
    PAUSE_MILLIS,
    THREADS,
    FILE_DESCRIPTORS
  }

  private final ResourceProbe probe = new ResourceProbe();
  private final List<RaftNode<Accounts>> nodes;

  private MemberMain(List<RaftNode<Accounts>> nodes) {
    this.nodes = nodes;
  }

  /**
   * Runs the member.
   *
   * @param args see the class
   * @throws Exception if storage or network fail
   */
  public static void main(String[] args) throws Exception {
    String id = args[0].split("=")[0];
    Path dir = Path.of(args[1]);
    int groups = Integer.parseInt(args[2]);
    int mebibytes = Integer.parseInt(args[3]) / groups;
    List<String> members = List.of(args).subList(4, args.length);
    var transport = NettyTransport.bind(args[0].split("=")[1], new Keys(dir).of(id));
    if (groups == 1) {
      try (RaftNode<Accounts> node =
          RaftNode.builder(id, new Accounts(mebibytes))
              .members(members)
              .storage(FileStorage.open(dir.resolve(id)))
              .transport(transport)
              .start()) {
        new MemberMain(List.of(node)).serve();
      }
      return;
    }
    try (RaftHost<Accounts> host =
        RaftHost.builder(id, group -> new Accounts(mebibytes))
            .storage(FileHostStorage.open(dir.resolve(id)))
            .transport(transport)
            .start()) {
      for (int i = members.indexOf(args[0]); i < groups; i += members.size()) {
        host.createGroup(ProcessCluster.group(i), members);
      }
      await(() -> host.groups().size() == groups);
      new MemberMain(List.copyOf(host.groups().values())).serve();
    }
  }

  private static void await(Callable<Boolean> condition) throws Exception {
    long end = System.nanoTime() + ProcessCluster.TIMEOUT.toNanos();
    while (!condition.call()) {
      if (System.nanoTime() > end) {
        throw new IllegalStateException("the groups are not ready after " + ProcessCluster.TIMEOUT);
      }
      TimeUnit.MILLISECONDS.sleep(50);
    }
  }

  private void serve() throws Exception {
    var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      System.out.println(respond(line.split(" ")));
    }
  }

  private long respond(String[] words) throws Exception {
    return switch (Request.valueOf(words[0])) {
      case READY -> awaitReady();
      case LEADERSHIPS ->
          nodes.stream().filter(node -> node.status().role() == Role.LEADER).count();
      case LEAD -> lead();
      case TOTAL ->
          nodes.stream()
              .mapToLong(
                  node -> node.withTimeout(ProcessCluster.TIMEOUT).read(Accounts::total).join())
              .sum();
      case READS ->
          ClosedLoop.run(
              () -> nodes.get(0).read(accounts -> accounts.query(ReadBenchmark.QUERY)),
              Integer.parseInt(words[1]),
              Integer.parseInt(words[2]));
      case HEAP_BYTES -> probe.takeHeapBytes();
      case LIVE_BYTES -> probe.liveBytes();
      case PAUSE_MILLIS -> probe.takePauseMillis();
      case THREADS -> probe.threads();
      case FILE_DESCRIPTORS -> probe.fileDescriptors();
    };
  }

  private long lead() {
    for (RaftNode<Accounts> node : nodes) {
      if (node.status().role() != Role.LEADER) {
        node.transferLeadership(node.status().id().value()).join();
      }
    }
    return nodes.size();
  }

  private long awaitReady() throws Exception {
    for (RaftNode<Accounts> node : nodes) {
      await(() -> node.status().configuration().voters().size() == BenchmarkCluster.IDS.size());
      await(() -> node.status().ready().ok());
    }
    return nodes.size();
  }
}
