package io.balsa.raft.examples.demo;

import io.balsa.raft.CommandContext;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.examples.common.HttpService;
import io.balsa.raft.examples.common.HttpService.Response;
import io.balsa.raft.examples.common.NodeOptions;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A node that counts its commands in a file outside its data directory, as a database would. */
final class DiskCounterNode implements Callable<Integer>, StateMachine {
  /** The releases of this node, which differ in their digest. */
  enum Digest {
    RIGHT,
    WRONG,
    NONE
  }

  @Mixin private NodeOptions options;

  @Option(names = "--database", required = true)
  private Path database;

  @Option(names = "--digest")
  private Digest digest = Digest.RIGHT;

  private volatile long count;
  private long index;

  public static void main(String[] args) {
    NodeOptions.execute(new DiskCounterNode(), args);
  }

  @Override
  public Integer call() throws IOException {
    if (Files.exists(database)) {
      decode(Files.readAllBytes(database));
    }
    return options.run(this, 1, _ -> () -> count, DiskCounterNode::endpoint);
  }

  /** Answers each HTTP request with a linearizable read of this replica. */
  private static HttpService.Endpoint endpoint(RaftNode<DiskCounterNode> node) {
    return exchange -> node.read(state -> Response.of(HttpService.OK, Long.toString(state.count)));
  }

  @Override
  public byte[] apply(CommandContext context, byte[] command) {
    count++;
    index = context.index();
    save();
    return command;
  }

  @Override
  public void batchApplied(long lastIndex) {
    index = lastIndex;
    save();
  }

  @Override
  public long appliedIndex() {
    return index;
  }

  @Override
  public long digest() {
    return switch (digest) {
      case RIGHT -> count;
      case WRONG -> count ^ ProcessHandle.current().pid();
      case NONE -> NO_DIGEST;
    };
  }

  @Override
  public SnapshotWriter snapshot() {
    byte[] image = encode();
    return out -> out.write(image);
  }

  @Override
  public void restore(InputStream snapshot) throws IOException {
    decode(snapshot.readAllBytes());
    save();
  }

  private byte[] encode() {
    return ByteBuffer.allocate(2 * Long.BYTES).putLong(count).putLong(index).array();
  }

  private void decode(byte[] image) {
    ByteBuffer fields = ByteBuffer.wrap(image);
    count = fields.getLong();
    index = fields.getLong();
  }

  private void save() {
    try {
      Files.write(database, encode(), StandardOpenOption.CREATE, StandardOpenOption.SYNC);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
