package io.balsa.raft.comparison;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceLoader;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** The members that run in this process. Each request goes to the leader of the next group. */
final class Cluster {
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);

  private final RaftLibrary library;

  /** The members of each group. */
  private final List<List<Member>> groups = new ArrayList<>();

  private volatile List<Member> leaders = List.of();

  /** The number of requests to the leaders, which get them in turn. */
  private int requests;

  private volatile Member killed;

  private Cluster(RaftLibrary library) {
    this.library = library;
  }

  /** Starts members of the library on the class path, and waits until each group has a leader. */
  static Cluster start(Setup setup, List<Integer> indexes) throws Exception {
    RaftLibrary library =
        ServiceLoader.load(RaftLibrary.class)
            .findFirst()
            .orElseThrow(() -> new IOException("the class path has no Raft library"));
    Cluster cluster = new Cluster(library);
    for (int i = 0; i < setup.groups(); i++) {
      cluster.groups.add(new ArrayList<>());
    }
    ExecutorService hosts = Executors.newFixedThreadPool(indexes.size());
    List<Future<List<Member>>> starts = new ArrayList<>();
    for (int index : indexes) {
      starts.add(hosts.submit(() -> start(library, setup, index)));
    }
    hosts.shutdown();
    for (Future<List<Member>> start : starts) {
      List<Member> started = start.get();
      for (int i = 0; i < started.size(); i++) {
        cluster.groups.get(i).add(started.get(i));
      }
    }
    while (!cluster.findLeader()) {
      Thread.sleep(5);
    }
    return cluster;
  }

  private static List<Member> start(RaftLibrary library, Setup setup, int index) throws Exception {
    return setup.groups() == 1
        ? List.of(library.start(setup, index))
        : library.startGroups(setup, index);
  }

  /** Searches for the leaders again. */
  boolean findLeader() {
    List<Member> found = new ArrayList<>();
    for (List<Member> members : groups) {
      members.stream().filter(m -> m != killed && m.isLeader()).findFirst().ifPresent(found::add);
    }
    boolean isComplete = found.size() == groups.size();
    leaders = isComplete ? found : leaders;
    return isComplete;
  }

  private Member nextLeader() {
    List<Member> present = leaders;
    return present.get(requests++ % present.size());
  }

  CompletableFuture<?> propose(byte[] command) {
    return nextLeader().propose(command);
  }

  CompletableFuture<?> read() {
    return nextLeader().read();
  }

  boolean hasQuorumReads() {
    return library.hasQuorumReads();
  }

  /** Returns the sum of the lengths of all commands. */
  long sum() throws Exception {
    long total = 0;
    for (int i = 0; i < groups.size(); i++) {
      Object sum = read().get(30, TimeUnit.SECONDS);
      total +=
          sum instanceof byte[] bytes
              ? ByteBuffer.wrap(bytes).getLong()
              : ((Number) sum).longValue();
    }
    return total;
  }

  void kill() {
    groups.forEach(members -> members.forEach(Cluster::kill));
  }

  private static void kill(Member member) {
    try {
      member.kill();
    } catch (Exception e) {
      e.printStackTrace(); // some libraries log errors, too, because they cannot send a message
    }
  }

  /**
   * Kills the leader, and returns the time until another leader has executed a command. No request
   * reaches the killed member.
   */
  long failoverNanos() throws Exception {
    Member victim = leaders.get(0);
    killed = victim;
    long start = System.nanoTime();
    Thread killer = new Thread(() -> kill(victim));
    killer.start();
    CompletableFuture<Void> recovered = new CompletableFuture<>();
    while (!recovered.isDone()) {
      if (System.nanoTime() - start > TIMEOUT_NANOS) {
        throw new IOException("no new leader after 60 s");
      }
      if (findLeader()) {
        propose(new byte[256]).thenRun(() -> recovered.complete(null));
      }
      Thread.sleep(1);
    }
    long nanos = System.nanoTime() - start;
    killer.join(10_000);
    return nanos;
  }
}
