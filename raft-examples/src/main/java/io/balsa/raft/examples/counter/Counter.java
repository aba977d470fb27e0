package io.balsa.raft.examples.counter;

// README.md begins
import io.balsa.raft.CommandContext;
import io.balsa.raft.CommandRejectedException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.transport.netty.NettyTransport;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.nio.file.Path;

/** A replicated counter. Run it three times, with the arguments 1, 2 and 3. */
public class Counter implements StateMachine {
  BigInteger value = BigInteger.ZERO;

  @Override
  public byte[] apply(CommandContext context, byte[] command) {
    if (command.length == 0) {
      throw new CommandRejectedException("the command is empty"); // the caller gets this reason
    }
    value = value.add(new BigInteger(command));
    return value.toByteArray();
  }

  @Override
  public long digest() {
    return value.longValue(); // lets a replica notice a wrong value before a result shows it
  }

  @Override
  public SnapshotWriter snapshot() {
    byte[] image = value.toByteArray();
    return out -> out.write(image);
  }

  @Override
  public void restore(InputStream snapshot) throws IOException {
    value = new BigInteger(snapshot.readAllBytes());
  }

  public static void main(String[] args) throws Exception {
    try (RaftNode<Counter> node =
        RaftNode.builder("n" + args[0], new Counter())
            .members("n1=localhost:7001", "n2=localhost:7002", "n3=localhost:7003")
            .storage(FileStorage.open(Path.of("data/n" + args[0])))
            .transport(NettyTransport.insecure("localhost:700" + args[0]))
            .start()) {
      node.ready().join(); // the cluster has a leader
      byte[] sum = node.propose(BigInteger.valueOf(5).toByteArray()).join(); // on a majority
      System.out.println("after adding 5: " + new BigInteger(sum));
      BigInteger latest = node.read(counter -> counter.value).join(); // linearizable, on any node
      System.out.println("latest value: " + latest);
      System.in.read(); // keeps the node running until you press Enter
    }
  }
}
// README.md ends
