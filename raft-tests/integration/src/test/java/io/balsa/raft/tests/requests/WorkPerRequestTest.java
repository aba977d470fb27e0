package io.balsa.raft.tests.requests;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.balsa.raft.RaftNode;
import io.balsa.raft.internal.protocol.ClientRequest;
import io.balsa.raft.model.Role;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.testkit.MemoryNetwork;
import io.balsa.raft.testkit.disk.Operation;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import io.balsa.raft.tests.support.CountingTransport;
import io.balsa.raft.tests.support.SingleThreadEnvironment;
import io.balsa.raft.tests.support.TestCluster;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Compares the work of three nodes for a batch of requests with stored values. More work fails
 * here, without any measurement of time.
 *
 * <ul>
 *   <li>A command at the leader needs two AppendEntries messages with their responses, and an fsync
 *       on each disk. A forwarded command also needs a message to the leader, and one back.
 *   <li>The writer is busy: no tick passes, and the warm-up uses up the commit announcements.
 *   <li>A poll is a turn of one of the node's threads, so it may need a context switch.
 *   <li>The heap includes the work of the simulated disks.
 *   <li>After an improvement, lower the limits. Raise them only for a good reason.
 * </ul>
 */
class WorkPerRequestTest {
  private static final int BATCHES = 10;

  /** The heap also depends on the Java version. */
  private static final double HEAP_TOLERANCE = 1.03;

  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  private enum Request {
    COMMAND,
    FORWARDED_COMMAND,
    AT_MOST_ONCE,
    READ
  }

  private final SingleThreadEnvironment environment = new SingleThreadEnvironment();
  private final AtomicLong messages = new AtomicLong();
  private final AtomicLong sentBytes = new AtomicLong();
  private final AtomicLong largest = new AtomicLong();
  private final AtomicLong syncs = new AtomicLong();
  private final AtomicLong writtenBytes = new AtomicLong();
  private final List<RaftNode<TestCluster.Counter>> nodes = new ArrayList<>();

  @BeforeEach
  void startCluster() throws IOException {
    MemoryNetwork network = new MemoryNetwork();
    for (int i = 1; i <= 3; i++) {
      SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(i));
      disk.intercept(this::count);
      nodes.add(
          RaftNode.builder("n" + i, new TestCluster.Counter())
              .members("n1=memory:1", "n2=memory:2", "n3=memory:3")
              .storage(FileStorage.open(disk.root().resolve("data")))
              .transport(new CountingTransport(network.transport(), messages, sentBytes, largest))
              .environment(environment)
              .start());
    }
    environment.runUntil(() -> nodes.stream().anyMatch(WorkPerRequestTest::leads));
    // The third entry activates the log format, which needs ticks.
    environment.runUntil(() -> nodes.stream().anyMatch(node -> node.status().appliedIndex() >= 3));
  }

  @AfterEach
  void closeCluster() {
    nodes.forEach(RaftNode::close);
  }

  private static boolean leads(RaftNode<?> node) {
    return node.status().role() == Role.LEADER;
  }

  private void count(Operation operation) {
    if (operation.kind() == Operation.Kind.WRITE) {
      writtenBytes.addAndGet(operation.length());
    } else if (operation.kind() == Operation.Kind.FORCE) {
      syncs.incrementAndGet();
    }
  }

  /** The limits are those of a whole batch, with sizes in bytes. */
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # request,        requests, command, polls, messages, sent, syncs, written, heap
          COMMAND,                 1,      16,    14,        4,    210,     3,    1695,   21200
          COMMAND,                64,    1024,    14,        4, 136686,     3,  212578, 1353000
          FORWARDED_COMMAND,       1,      16,    16,        6,    317,     3,    1695,   25000
          AT_MOST_ONCE,            1,      16,    14,        4,    140,     3,     408,   19500
          AT_MOST_ONCE,           64,    1024,    14,        4, 132206,     3,  204766,  976000
          READ,                    1,       0,     6,        4,     96,     0,       0,    9900
          READ,                   64,       0,     6,        4,     96,     0,       0,   25700
          """)
  void doesNoMoreWorkThanStored(
      Request request,
      int requests,
      int commandBytes,
      long maxPolls,
      long maxMessages,
      long maxSentBytes,
      long maxSyncs,
      long maxWrittenBytes,
      long maxHeapBytes) {
    repeat(request, requests, commandBytes); // the first requests also load classes
    List<AtomicLong> counters =
        List.of(environment.polls(), messages, sentBytes, syncs, writtenBytes);
    counters.forEach(counter -> counter.set(0));
    long[] heapBytes = repeat(request, requests, commandBytes);
    SoftAssertions.assertSoftly(softly -> {
      check(softly, "polls", environment.polls().get(), maxPolls);
      check(softly, "messages", messages.get(), maxMessages);
      check(softly, "sent bytes", sentBytes.get(), maxSentBytes);
      check(softly, "syncs", syncs.get(), maxSyncs);
      check(softly, "bytes written to disk", writtenBytes.get(), maxWrittenBytes);
      // The median, because a batch may include work of the virtual machine.
      long median = heapBytes[BATCHES / 2];
      check(softly, "heap bytes", BATCHES * median, (long) (maxHeapBytes * HEAP_TOLERANCE));
    });
  }

  /** A message has one part of the command at most, so a heartbeat can follow each part. */
  @Test
  void largeCommandDelaysNeitherHeartbeatsNorSmallCommands() {
    RaftNode<?> leader = nodes.stream().filter(WorkPerRequestTest::leads).findFirst().orElseThrow();
    int size = 8 << 20;
    CompletableFuture<byte[]> large = leader.propose(new byte[size]);
    CompletableFuture<byte[]> small = leader.proposeAtMostOnce(new byte[16]);
    environment.runUntil(small::isDone);
    assertThat(large).isNotDone();
    long before = messages.get();
    environment.runUntil(large::isDone);
    assertThat(large).isCompleted();
    int part = ClientRequest.Propose.PART_BYTES;
    assertThat(largest.get()).isBetween((long) part, part + 1000L);
    assertThat(messages.get() - before).isGreaterThan(size / part);
    assertThat(leads(leader)).isTrue();
  }

  @Test
  void followerAsksOnlyForACommitThatItDoesNotKnow() {
    RaftNode<?> leader = nodes.stream().filter(WorkPerRequestTest::leads).findFirst().orElseThrow();
    RaftNode<?> follower = nodes.stream().filter(n -> !leads(n)).findFirst().orElseThrow();
    repeat(Request.COMMAND, 1, 16);
    // ReadIndex and its reply, a round to two followers, and a heartbeat with its response.
    for (long expected : new long[] {8, 0}) {
      messages.set(0);
      List<CompletableFuture<?>> reads = new ArrayList<>();
      for (int i = 0; i < 64; i++) {
        reads.add(follower.readAfter(leader.token(), state -> true));
      }
      environment.runUntilIdle();
      assertThat(reads).allSatisfy(read -> assertThat(read).isCompleted());
      assertThat(messages).hasValue(expected);
    }
  }

  private static void check(SoftAssertions softly, String work, long total, long max) {
    softly
        .assertThat((double) total / BATCHES)
        .as("%s exceed the limit that WorkPerRequestTest stores", work)
        .isLessThanOrEqualTo(max);
  }

  /** Returns the heap that each batch has allocated, in ascending order. */
  private long[] repeat(Request request, int requests, int commandBytes) {
    long[] heapBytes = new long[BATCHES];
    for (int i = 0; i < BATCHES; i++) {
      long before = heapBytes();
      execute(request, requests, commandBytes);
      heapBytes[i] = heapBytes() - before;
    }
    Arrays.sort(heapBytes);
    return heapBytes;
  }

  private void execute(Request request, int requests, int commandBytes) {
    boolean atLeader = request != Request.FORWARDED_COMMAND;
    RaftNode<TestCluster.Counter> node =
        nodes.stream().filter(n -> leads(n) == atLeader).findFirst().orElseThrow();
    List<CompletableFuture<?>> responses = new ArrayList<>();
    for (int i = 0; i < requests; i++) {
      responses.add(
          switch (request) {
            case COMMAND, FORWARDED_COMMAND -> node.propose(new byte[commandBytes]);
            case AT_MOST_ONCE -> node.proposeAtMostOnce(new byte[commandBytes]);
            case READ -> node.read(TestCluster.Counter::value);
          });
    }
    environment.runUntilIdle();
    assertThat(responses).allMatch(r -> r.isDone() && !r.isCompletedExceptionally());
  }

  private static long heapBytes() {
    return THREADS.getCurrentThreadAllocatedBytes();
  }
}
