package io.balsa.raft.examples.counter;

import io.balsa.raft.CommandContext;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;

/**
 * A {@link Counter} whose value other threads can read. {@link #value()} returns the value that
 * this node has applied, which may be stale. For a linearizable read, call it through {@code
 * RaftNode.read}.
 */
public final class PublishedCounter implements StateMachine {

  /** The query for the value. */
  public static final byte[] QUERY = {};

  /** The topic of all changes. */
  public static final String TOPIC = "value";

  private final Counter counter = new Counter();
  private volatile long value;

  @Override
  public byte[] apply(CommandContext context, byte[] command) {
    byte[] result = counter.apply(context, command);
    value = number(result);
    context.changed(TOPIC);
    return result;
  }

  /** The query is {@link #QUERY}, or a number. The result is null while the value is lower. */
  @Override
  public byte[] query(byte[] query) {
    return query.length == 0 || value >= number(query) ? bytes(value) : null;
  }

  @Override
  public long digest() {
    return counter.digest();
  }

  @Override
  public SnapshotWriter snapshot() {
    return counter.snapshot();
  }

  @Override
  public void restore(InputStream snapshot) throws IOException {
    counter.restore(snapshot);
    value = counter.value.longValue();
  }

  long value() {
    return value;
  }

  /** Encodes a command that adds the number. */
  public static byte[] bytes(long number) {
    return BigInteger.valueOf(number).toByteArray();
  }

  /** Decodes a result. Beyond 63 bits it overflows like a {@code long}. */
  public static long number(byte[] result) {
    return new BigInteger(result).longValue();
  }
}
