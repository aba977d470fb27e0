package io.balsa.raft.benchmarks;

import io.balsa.raft.client.RaftClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Three processes with {@link Accounts}, and their client in this process. All use mTLS. */
final class ProcessCluster implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofMinutes(3);

  private static final List<String> GC_OPTIONS =
      List.of(
          "-Xms1g",
          "-XX:+AlwaysPreTouch",
          // Keeps the pauses short and even, although each new value survives.
          "-Xmn128m",
          "-XX:MaxTenuringThreshold=1",
          // Collects old garbage early, so that the heap after a GC is close to the live heap.
          "-XX:-G1UseAdaptiveIHOP");

  final List<MemberProcess> members = new ArrayList<>();

  /** The view of the client for each group. */
  final List<RaftClient> groups = new ArrayList<>();

  private final Path dir = BenchmarkDirectory.create();
  private RaftClient client;

  /**
   * Starts the cluster with a state of this size in all groups together, and waits until it is
   * ready.
   */
  ProcessCluster(int groupCount, int mebibytes) throws Exception {
    try {
      start(groupCount, mebibytes);
    } catch (Exception e) {
      close();
      throw e;
    }
  }

  static String group(int number) {
    return "g" + number;
  }

  private void start(int groupCount, int mebibytes) throws Exception {
    Keys keys = Keys.create(dir, BenchmarkCluster.IDS);
    List<String> all = new ArrayList<>();
    for (String id : BenchmarkCluster.IDS) {
      all.add(id + "=127.0.0.1:" + BenchmarkCluster.freePort());
    }
    for (String member : all) {
      String id = member.split("=")[0];
      List<String> arguments =
          new ArrayList<>(List.of(member, dir.toString(), "" + groupCount, "" + mebibytes));
      arguments.addAll(all);
      members.add(new MemberProcess(id, dir.resolve(id), GC_OPTIONS, MemberMain.class, arguments));
    }
    members.forEach(member -> member.ask(MemberMain.Request.READY));
    String[] addresses = all.stream().map(member -> member.split("=")[1]).toArray(String[]::new);
    client = RaftClient.builder(addresses).tls(keys.of("load")).requestTimeout(TIMEOUT).open();
    for (int i = 0; i < groupCount; i++) {
      groups.add(groupCount == 1 ? client : client.group(group(i)));
    }
  }

  /** Returns the member that leads the most groups. */
  MemberProcess leader() {
    return members.stream().max(byLeaderships()).orElseThrow();
  }

  /** Returns the member that leads the fewest groups. */
  MemberProcess follower() {
    return members.stream().min(byLeaderships()).orElseThrow();
  }

  private static Comparator<MemberProcess> byLeaderships() {
    return Comparator.comparingLong(member -> member.ask(MemberMain.Request.LEADERSHIPS));
  }

  @Override
  public void close() throws IOException {
    if (client != null) {
      client.close();
    }
    members.forEach(MemberProcess::kill);
    BenchmarkDirectory.delete(dir);
  }
}
