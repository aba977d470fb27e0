package io.balsa.raft.examples.plugins;

import io.balsa.raft.CommandContext;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.transport.netty.NetworkTransport;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Scanner;
import java.util.concurrent.CompletableFuture;

/** A counter on RocksDB and gRPC. It executes the lines of its input, and prints each result. */
final class CounterProcess implements StateMachine {
  private static final int PENDING = 16;

  private long value;
  private long restored;

  @Override
  public byte[] apply(CommandContext context, byte[] command) {
    value++;
    return new byte[0];
  }

  @Override
  public long digest() {
    return value;
  }

  @Override
  public SnapshotWriter snapshot() {
    byte[] image = ByteBuffer.allocate(Long.BYTES).putLong(value).array();
    return out -> out.write(image);
  }

  @Override
  public void restore(InputStream snapshot) throws IOException {
    value = ByteBuffer.wrap(snapshot.readAllBytes()).getLong();
    restored = value;
  }

  /** The arguments are the directory, the id, the address, and the members of a new cluster. */
  public static void main(String[] args) throws Exception {
    Path directory = Path.of(args[0]);
    String address = args[2];
    RaftNode.Builder<CounterProcess> builder =
        RaftNode.builder(args[1], new CounterProcess())
            .storage(FileStorage.open(directory, new RocksLog(directory.resolve("log"))))
            .transport(NetworkTransport.of(new GrpcNetwork(address)))
            .bootstrapUntil(LocalDate.MAX)
            .retainedLog(0)
            .requestTimeout(Duration.ofMinutes(2));
    List<String> members = List.of(args).subList(3, args.length);
    builder = members.isEmpty() ? builder.joinExistingCluster(address) : builder.members(members);
    try (RaftNode<CounterProcess> node = builder.start();
        Scanner in = new Scanner(System.in)) {
      while (in.hasNext()) {
        System.out.println(execute(node, in.nextLine().split(" ")));
      }
    }
  }

  private static Object execute(RaftNode<CounterProcess> node, String[] words) {
    return switch (words[0]) {
      case "add" -> add(node, Integer.parseInt(words[1]));
      case "value" -> node.read(counter -> counter.value).join();
      case "restored" -> node.read(counter -> counter.restored).join();
      case "snapshot" -> node.snapshot().join();
      case "leader" -> node.read(counter -> node.status().leader()).join();
      case "replace" ->
          node.changeConfiguration(c -> c.without(words[1]).withVoter(words[2])).join();
      default -> throw new IllegalArgumentException("unknown command " + words[0]);
    };
  }

  /** Prints an early line, so that the test can kill another process under load. */
  private static String add(RaftNode<CounterProcess> node, int count) {
    Queue<CompletableFuture<?>> pending = new ArrayDeque<>();
    for (int i = 0; i < count; i++) {
      pending.add(node.propose(new byte[1]));
      if (pending.size() > PENDING) {
        pending.remove().join();
      }
      if (i == count / 10) {
        System.out.println("running");
      }
    }
    pending.forEach(CompletableFuture::join);
    return "done";
  }
}
