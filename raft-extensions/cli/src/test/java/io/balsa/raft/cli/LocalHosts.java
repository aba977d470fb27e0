package io.balsa.raft.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.storage.FileHostStorage;
import io.balsa.raft.transport.netty.FreePort;
import io.balsa.raft.transport.netty.NettyTransport;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Hosts with files and sockets in this process, and the tool for them. */
final class LocalHosts implements AutoCloseable {
  private static final long LIMIT = TimeUnit.MINUTES.toNanos(1);

  /** The items {@code host/group} that a host refuses to run. */
  final Set<String> refused = ConcurrentHashMap.newKeySet();

  private final Path directory;
  private final Map<String, String> addresses = new TreeMap<>();
  private final Map<String, RaftHost<LocalCluster.Register>> running = new TreeMap<>();

  LocalHosts(Path directory) {
    this.directory = directory;
  }

  /** Starts hosts. Each keeps its address and directory from an earlier start. */
  void start(String... ids) throws IOException {
    for (String id : ids) {
      NettyTransport transport = NettyTransport.insecure(addresses.getOrDefault(id, "127.0.0.1:0"));
      addresses.put(id, transport.address());
      running.put(
          id,
          RaftHost.builder(
                  id,
                  name -> refused.contains(id + "/" + name) ? null : LocalCluster.registerOf(id))
              .storage(FileHostStorage.open(directory.resolve(id)))
              .transport(transport)
              .electionTimeout(Duration.ofMillis(300))
              .start());
    }
  }

  void stop(String id) {
    running.remove(id).close();
  }

  /** Gives a stopped host another address for its next start. */
  void move(String id) throws IOException {
    addresses.put(id, "127.0.0.1:" + FreePort.find());
  }

  RaftHost<LocalCluster.Register> host(String id) {
    return running.get(id);
  }

  String address(String id) {
    return addresses.get(id);
  }

  String member(String id) {
    return id + "=" + address(id);
  }

  /** Creates a group on the first of its hosts, and stores its name in it. */
  void create(String group, String... ids) throws IOException {
    RaftNode<?> node = host(ids[0]).createGroup(group, Stream.of(ids).map(this::member).toList());
    node.ready().join();
    node.withTimeout(Duration.ofNanos(LIMIT)).propose(group.getBytes(UTF_8)).join();
  }

  /** Returns the option that names only these hosts. */
  String nodes(String... ids) {
    return " --nodes=" + Stream.of(ids).map(this::member).collect(Collectors.joining(","));
  }

  /** Runs a command, by default for all hosts, checks its exit code, and returns all output. */
  String balsa(int exitCode, String command) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    assertThat(run(command, out)).as(() -> out.toString(UTF_8)).isEqualTo(exitCode);
    return out.toString(UTF_8);
  }

  /** Runs a command for a user who types a text. */
  String balsa(int exitCode, String command, String typed) {
    InputStream before = System.in;
    System.setIn(new ByteArrayInputStream(typed.getBytes(UTF_8)));
    try {
      return balsa(exitCode, command);
    } finally {
      System.setIn(before);
    }
  }

  /** Repeats a command until it has the exit code, and its output contains the texts. */
  String awaitBalsa(int exitCode, String command, String... texts) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    await(
        () -> {
          out.reset();
          return run(command, out) == exitCode
              && Stream.of(texts).allMatch(out.toString(UTF_8)::contains);
        },
        out);
    return out.toString(UTF_8);
  }

  private int run(String command, ByteArrayOutputStream out) {
    boolean needsNodes = !command.contains("--nodes") && !command.matches("(restore|recover) .*");
    String all = needsNodes ? nodes(addresses.keySet().toArray(String[]::new)) : "";
    PrintStream print = new PrintStream(out, true, UTF_8);
    return Balsa.run(print, print, (command + all).split(" "));
  }

  static void await(BooleanSupplier condition, Object description) {
    long end = System.nanoTime() + LIMIT;
    while (!condition.getAsBoolean()) {
      assertThat(System.nanoTime()).as("%s", description).isLessThan(end);
      LockSupport.parkNanos(50_000_000);
    }
  }

  @Override
  public void close() {
    running.values().forEach(RaftHost::close);
  }
}
