package io.balsa.raft.tests.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.coordination.Coordination;
import io.balsa.raft.coordination.CoordinationState;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.storage.FileHostStorage;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.testkit.internal.Await;
import io.balsa.raft.tests.support.TestCluster;
import io.balsa.raft.tests.support.TestCluster.Counter;
import io.balsa.raft.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/**
 * Another part of a process really fills the heap for some seconds. The result depends on the
 * moment at which each thread needs memory, so the test is repeated.
 */
@Tag("slow")
class FullHeapTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** Keeps the heap full. A local variable could be collected early. */
  private static Object[] ballast;

  @TempDir private Path logs;

  @RepeatedTest(3)
  void cl05_nodesAndClientWorkOrHaveFailedAfterwards(@TempDir Path directory) throws Exception {
    runProcess(FullHeapTest.class, directory.toString());
  }

  /** A process without a node has loaded fewer classes, and the first use of one needs memory. */
  @RepeatedTest(2)
  void electedTaskOfAClientIsInterruptedAndElectedAgain(@TempDir Path directory) throws Exception {
    NettyTransport transport = NettyTransport.insecure("127.0.0.1:0");
    try (RaftNode<?> node =
        RaftNode.builder("n1", new CoordinationState())
            .members("n1=" + transport.address())
            .storage(FileStorage.open(directory))
            .transport(transport)
            .start()) {
      node.ready().join();
      runProcess(Candidate.class, transport.address());
    }
  }

  /** Keeps the heap full until its session has ended. */
  static final class Candidate {
    public static void main(String[] args) throws Exception {
      RaftClient client = RaftClient.builder(args[0]).insecure().open();
      Semaphore starts = new Semaphore(0);
      Semaphore ends = new Semaphore(0);
      Coordination.connect(client)
          .election("e")
          .whenElected(grant -> {
            starts.release();
            try {
              new CountDownLatch(1).await();
            } finally {
              ends.release();
            }
          });
      starts.acquire();
      fillHeap(Duration.ofSeconds(9).toNanos());
      boolean works =
          ends.tryAcquire(30, TimeUnit.SECONDS)
              && Await.within(
                  Duration.ofSeconds(30), () -> starts.tryAcquire() || !client.isOpen());
      Runtime.getRuntime().halt(works ? 0 : 1);
    }
  }

  /** Starts a JVM with the class path of this test. */
  static Process startProcess(String... arguments) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    command.addAll(List.of(arguments));
    return new ProcessBuilder(command).redirectErrorStream(true).start();
  }

  private void runProcess(Class<?> main, String argument) throws Exception {
    Path exceptions = logs.resolve("exceptions.log");
    Process process =
        startProcess(
            "-Xmx48m",
            "-XX:+UseG1GC",
            "-XX:-UseGCOverheadLimit", // it can fail the test's thread when the heap is free again
            "-Xlog:exceptions:file=" + exceptions,
            main.getName(),
            argument);
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    int exitCode = process.waitFor();
    assumeFalse(exitCode != 0 && hasFailedToLink(exceptions), "outside the failure model");
    assertThat(exitCode).as(output).isZero();
  }

  /** The JVM tries only once to link a lambda or to initialize a class (JVMS 5.4.3 and 5.5). */
  private static boolean hasFailedToLink(Path exceptions) throws IOException {
    String thrown = Files.readString(exceptions, StandardCharsets.ISO_8859_1);
    return thrown.contains("BootstrapMethodError") || thrown.contains("Could not initialize class");
  }

  public static void main(String[] args) {
    try {
      run(Path.of(args[0]));
      Runtime.getRuntime().halt(0);
    } catch (Throwable e) {
      e.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
  }

  private static void run(Path directory) throws Exception {
    NettyTransport own = NettyTransport.insecure("127.0.0.1:0");
    RaftNode<?> single =
        RaftNode.builder("n1", new Counter())
            .members("n1=" + own.address())
            .storage(FileStorage.open(directory.resolve("n1")))
            .transport(own)
            .requestTimeout(TIMEOUT)
            .start();
    NettyTransport shared = NettyTransport.insecure("127.0.0.1:0");
    RaftNode<?> quiescent =
        RaftHost.builder("h1", group -> new Counter())
            .configure(group -> group.requestTimeout(TIMEOUT))
            .storage(FileHostStorage.open(directory.resolve("h1")))
            .transport(shared)
            .start()
            .createGroup("g", "h1=" + shared.address());
    RaftClient client = RaftClient.builder(own.address()).insecure().requestTimeout(TIMEOUT).open();
    Await.until("the group quiesces", quiescent::isQuiescent);
    client.propose(TestCluster.bytes(1)).join();
    CompletableFuture<?> before = client.propose(TestCluster.bytes(1));
    fillHeap(Duration.ofSeconds(3).toNanos());
    succeeds(before);
    succeeds(client.propose(TestCluster.bytes(1)));
    for (RaftNode<?> node : List.of(single, quiescent)) {
      Await.until(
          "the node works or has failed",
          () ->
              succeeds(node.propose(TestCluster.bytes(1)))
                  || node.status().health().state() == NodeStatus.State.FAILED);
    }
  }

  /** Throws if the request does not end. */
  private static boolean succeeds(CompletableFuture<?> request) {
    return request
        .handle((value, failure) -> failure == null)
        .orTimeout(30, TimeUnit.SECONDS)
        .join();
  }

  private static void fillHeap(long nanos) {
    long end = System.nanoTime() + nanos;
    int size = 1 << 16;
    while (size > 1 || System.nanoTime() - end < 0) {
      try {
        Object[] next = new Object[size];
        next[0] = ballast;
        ballast = next;
      } catch (OutOfMemoryError e) {
        size = Math.max(1, size / 16);
      }
    }
    ballast = null;
  }
}
