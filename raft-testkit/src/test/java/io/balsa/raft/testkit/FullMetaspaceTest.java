package io.balsa.raft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftNode;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.coordination.ClusterMap;
import io.balsa.raft.coordination.Coordination;
import io.balsa.raft.coordination.CoordinationState;
import io.balsa.raft.spi.BackgroundLogger;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.transport.netty.NettyTransport;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.lang.invoke.MethodHandles;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A process can load no more classes. The code that ends its work runs for the first time then, so
 * it must need no new class or lambda. The test depends on the JVM, and is not part of the build.
 */
@Tag("timing")
class FullMetaspaceTest {
  private static final String FULL = "the metaspace is full in the process of ";

  @Test
  void clientInterruptsItsElectedTaskAndEndsItsRequests(@TempDir Path directory) throws Exception {
    NettyTransport transport = NettyTransport.insecure("127.0.0.1:0");
    RaftNode<?> node = start(transport, directory);
    try {
      checkProcess("client", transport.address(), address -> node.close());
    } finally {
      node.close();
    }
  }

  @Test
  void nodeInterruptsItsElectedTaskAndEndsItsRequests(@TempDir Path directory) throws Exception {
    checkProcess(
        "node",
        directory.toString(),
        address -> {
          try (RaftClient first = RaftClient.builder(address).insecure().open()) {
            first.propose(new byte[1]).handle((result, failure) -> null).join();
          }
        });
  }

  /** A healthy client writes no line before its first fault. */
  @Test
  void firstLineOfTheLogNamesTheError() throws Exception {
    Process process =
        FullHeapTest.startProcess("-XX:MaxMetaspaceSize=20m", FirstLine.class.getName());
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(output).contains("the first line", "OutOfMemoryError: Metaspace");
  }

  static final class FirstLine {
    public static void main(String[] args) throws Exception {
      RaftClient.builder("127.0.0.1:1").insecure().open();
      BackgroundLogger log = new BackgroundLogger(FirstLine.class);
      Error full = new OutOfMemoryError("Metaspace");
      BackgroundLogger.flush(60_000);
      fillMetaspace();
      log.error("the first line", full);
      BackgroundLogger.flush(60_000);
    }
  }

  private static RaftNode<CoordinationState> start(NettyTransport transport, Path directory)
      throws IOException {
    return RaftNode.builder("n1", new CoordinationState())
        .members("n1=" + transport.address())
        .storage(FileStorage.open(directory))
        .transport(transport)
        .start();
  }

  private interface Event {
    void happen(String addressOfNode) throws IOException;
  }

  /** The event makes the process need a new class. */
  private static void checkProcess(String kind, String argument, Event event) throws Exception {
    Process process =
        FullHeapTest.startProcess(
            "-XX:MaxMetaspaceSize=20m", FullMetaspaceTest.class.getName(), kind, argument);
    try (BufferedReader output = process.inputReader()) {
      String full = output.lines().filter(line -> line.startsWith(FULL)).findFirst().orElseThrow();
      event.happen(full.substring(FULL.length()));
      String rest = output.lines().collect(Collectors.joining("\n"));
      assertThat(process.waitFor()).as(rest).isZero();
      assertThat(rest).contains("Metaspace");
    } finally {
      process.destroyForcibly();
    }
  }

  /** Exits with 1 if the task is not interrupted, and with 2 if a request does not end. */
  public static void main(String[] args) throws Exception {
    String address = args[1];
    Coordination coordination;
    if (args[0].equals("client")) {
      coordination = Coordination.connect(RaftClient.builder(address).insecure().open());
    } else {
      NettyTransport transport = NettyTransport.insecure("127.0.0.1:0");
      address = transport.address();
      coordination = Coordination.of(start(transport, Path.of(args[1])));
    }
    CountDownLatch started = new CountDownLatch(1);
    CountDownLatch interrupted = new CountDownLatch(1);
    coordination
        .election("e")
        .whenElected(
            grant -> {
              try {
                started.countDown();
                new CountDownLatch(1).await();
              } finally {
                interrupted.countDown();
              }
            });
    started.await();
    ClusterMap map = coordination.map("m");
    map.put("a", "1").get(1, TimeUnit.MINUTES);
    String full = FULL + address;
    Class.forName("java.lang.Shutdown");
    Runtime runtime = Runtime.getRuntime();
    BackgroundLogger.flush(1000);
    fillMetaspace();
    System.out.println(full);
    int status = 1;
    try {
      if (interrupted.await(40, TimeUnit.SECONDS)) {
        status = 2;
        if (endsRequest(map)) {
          status = 0;
        }
      }
    } finally {
      BackgroundLogger.flush(5000);
      runtime.halt(status);
    }
  }

  private static boolean endsRequest(ClusterMap map) throws InterruptedException {
    try {
      map.put("a", "2").get(40, TimeUnit.SECONDS);
      return true;
    } catch (ExecutionException | OutOfMemoryError e) {
      return true;
    } catch (TimeoutException e) {
      return false;
    }
  }

  private static final class Ballast {}

  private static void fillMetaspace() throws IOException, IllegalAccessException {
    byte[] bytes;
    try (InputStream in = Ballast.class.getResourceAsStream("FullMetaspaceTest$Ballast.class")) {
      bytes = in.readAllBytes();
    }
    try {
      while (true) {
        MethodHandles.lookup()
            .defineHiddenClass(bytes, false, MethodHandles.Lookup.ClassOption.STRONG);
      }
    } catch (OutOfMemoryError expected) {
      return;
    }
  }
}
