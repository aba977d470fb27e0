package io.balsa.raft.examples.common;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.CommandContext;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ResponseLostException;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.examples.counter.CounterClient;
import io.balsa.raft.examples.counter.PublishedCounter;
import io.balsa.raft.examples.demo.Await;
import io.balsa.raft.examples.demo.FreePorts;
import io.balsa.raft.examples.kv.KeyValueClient;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.transport.netty.NettyTransport;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command-line client of the counter, with a one-node cluster. */
class ClusterClientTest {
  /** A counter that blocks on the command 13. */
  private static final class BlockingCounter implements StateMachine {
    private final PublishedCounter counter = new PublishedCounter();
    private final CountDownLatch released = new CountDownLatch(1);

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      if (PublishedCounter.number(command) == 13) {
        try {
          released.await();
        } catch (InterruptedException e) {
          throw new IllegalStateException(e);
        }
      }
      return counter.apply(context, command);
    }

    @Override
    public byte[] query(byte[] query) {
      return counter.query(query);
    }

    @Override
    public SnapshotWriter snapshot() {
      return counter.snapshot();
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      counter.restore(snapshot);
    }
  }

  @TempDir private Path directory;
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();
  private final BlockingCounter blocking = new BlockingCounter();
  private RaftNode<?> node;
  private String address;

  @BeforeEach
  void start() throws IOException {
    address = "127.0.0.1:" + FreePorts.find(1).get(0);
    node =
        RaftNode.builder("n1", blocking)
            .members("n1=" + address)
            .storage(FileStorage.open(directory))
            .transport(NettyTransport.insecure(address))
            .electionTimeout(Duration.ofMillis(100))
            .start();
  }

  @AfterEach
  void stop() {
    blocking.released.countDown();
    node.close();
  }

  @Test
  void printsTheNewValue() {
    assertThat(run("increment", "--by", "5")).isEqualTo(ExitCode.OK);
    assertThat(run("increment")).isEqualTo(ExitCode.OK);
    assertThat(run("increment", "--by=-8")).isEqualTo(ExitCode.OK);
    assertThat(out.toString(UTF_8).lines()).containsExactly("5", "6", "-2");
  }

  @Test
  void readsTheValue() {
    run("increment", "--by", "42");
    out.reset();
    assertThat(run("get")).isEqualTo(ExitCode.OK);
    assertThat(out.toString(UTF_8).lines()).containsExactly("42");
  }

  /** "Not executed" would make the caller retry, and execute the command twice. */
  @Test
  void reportsLostResponseAsUnknownOutcome() {
    CompletableFuture<byte[]> lost =
        CompletableFuture.failedFuture(new ResponseLostException("too large"));
    assertThat(ClusterClient.await(lost, result -> result)).isInstanceOf(Outcome.Unknown.class);
  }

  @Test
  void skipsUnreachableNodes() throws IOException {
    String unused = "127.0.0.1:" + FreePorts.find(1).get(0);
    assertThat(run("increment", "--cluster", unused + ", " + address)).isEqualTo(ExitCode.OK);
  }

  @Test
  void reportsThatNothingWasExecuted() throws IOException {
    String unused = "127.0.0.1:" + FreePorts.find(1).get(0);
    for (String command : new String[] {"increment", "get"}) {
      assertThat(run(command, "--cluster", unused, "--timeout", "300")).isEqualTo(ExitCode.FAILED);
      assertThat(err.toString(UTF_8)).contains(unused).doesNotContain("Exception", "unknown");
    }
  }

  @Test
  void reportsUnknownOutcome() throws Exception {
    Await.until(
        "a timeout after the client has found the node",
        () -> run("increment", "--by", "13", "--timeout", "300") == ExitCode.UNKNOWN);
    assertThat(out.size()).isZero();
    assertThat(err.toString(UTF_8)).contains("outcome is unknown");
  }

  @Test
  void rejectsClientOfAnotherGroup() throws Exception {
    String[] put = {"put", "a", "b", "--cluster", address, "--timeout", "300"};
    Await.until(
        "the refusal",
        () -> {
          int code =
              KeyValueClient.run(new PrintStream(out, true), new PrintStream(err, true), put);
          assertThat(code).isEqualTo(ExitCode.FAILED);
          return err.toString(UTF_8).contains("kv");
        });
  }

  private int run(String... args) {
    String[] all = java.util.Arrays.copyOf(args, args.length + 2);
    if (java.util.Arrays.asList(args).contains("--cluster")) {
      all = args;
    } else {
      all[args.length] = "--cluster";
      all[args.length + 1] = address;
    }
    return CounterClient.run(new PrintStream(out, true), new PrintStream(err, true), all);
  }
}
