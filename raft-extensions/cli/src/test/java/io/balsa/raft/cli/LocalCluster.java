package io.balsa.raft.cli;

import io.balsa.raft.CommandContext;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.coordination.CoordinationState;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.transport.netty.FreePort;
import io.balsa.raft.transport.netty.NettyTransport;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Three nodes with files and sockets, in this process or in another one. */
final class LocalCluster implements AutoCloseable {
  /** A command after which each replica has another state. */
  static final byte[] NONDETERMINISTIC = {'?'};

  /** Stores the last command. */
  static class Register implements StateMachine {
    private byte[] value = {};

    byte[] value() {
      return value;
    }

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      value = command;
      return command;
    }

    @Override
    public long digest() {
      return Arrays.hashCode(value);
    }

    @Override
    public SnapshotWriter snapshot() {
      byte[] image = value;
      return out -> out.write(image);
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      value = snapshot.readAllBytes();
    }
  }

  /** A register in which the command {@link #NONDETERMINISTIC} stores the id of its node. */
  static Register registerOf(String id) {
    return new Register() {
      @Override
      public byte[] apply(CommandContext context, byte[] command) {
        boolean differs = Arrays.equals(command, NONDETERMINISTIC);
        return super.apply(context, differs ? id.getBytes(StandardCharsets.UTF_8) : command);
      }
    };
  }

  private final Path directory;
  private final String domain;
  private final Map<String, String> addresses = new TreeMap<>();
  private final Map<String, RaftNode<?>> nodes = new TreeMap<>();

  /** As in production, the permission expires after the first start. */
  private LocalDate bootstrapUntil = LocalDate.MAX;

  LocalCluster(Path directory) throws IOException {
    this(directory, "");
  }

  /** Creates nodes that know each other by names in a domain, or by IP addresses. */
  private LocalCluster(Path directory, String domain) throws IOException {
    this.directory = directory;
    this.domain = domain;
    for (int i = 1; i <= 4; i++) {
      addresses.put("n" + i, "127.0.0.1:" + FreePort.find());
    }
    for (int i = 1; i <= 3; i++) {
      start("n" + i);
    }
    nodes.values().forEach(node -> node.ready().join());
    bootstrapUntil = LocalDate.EPOCH;
  }

  String address(String id) {
    return addresses.get(id);
  }

  /**
   * Runs the nodes n1 to n3, and n4, which waits until it is added. Prints the address of each, and
   * ends with the standard input.
   */
  public static void main(String[] args) throws IOException {
    try (LocalCluster cluster = new LocalCluster(Path.of(args[0]), args[1])) {
      cluster.start("n4");
      cluster.addresses.values().forEach(System.out::println);
      System.in.transferTo(OutputStream.nullOutputStream());
    }
  }

  /** Returns the address at which the other nodes reach a node. */
  private String memberAddress(String id) {
    String address = address(id);
    return domain.isEmpty() ? address : id + domain + address.substring(address.indexOf(':'));
  }

  RaftNode<?> node(String id) {
    return nodes.get(id);
  }

  void start(String id) throws IOException {
    start(id, new Register());
  }

  void start(String id, Register state) throws IOException {
    RaftNode.Builder<Register> node =
        RaftNode.builder(id, state)
            .decorate(domain.isEmpty() ? service -> service : new CoordinationState()::combinedWith)
            .storage(FileStorage.open(directory.resolve(id)))
            .transport(NettyTransport.insecure(address(id)))
            .bootstrapUntil(bootstrapUntil)
            .electionTimeout(Duration.ofMillis(500));
    if (id.equals("n4")) {
      node.joinExistingCluster(memberAddress(id));
    } else {
      node.members(
          Stream.of("n1", "n2", "n3").map(n -> n + "=" + memberAddress(n)).toArray(String[]::new));
    }
    nodes.put(id, node.start());
  }

  void stop(String id) {
    nodes.remove(id).close();
  }

  @Override
  public void close() {
    nodes.values().forEach(RaftNode::close);
  }
}
