package io.balsa.raft.benchmarks;

import io.balsa.raft.CommandContext;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.stream.IntStream;

/**
 * A {@link Table} whose values begin with a balance. Each command adds a random amount to one of
 * them, so the total shows a lost or repeated command, whatever their order.
 */
final class Accounts implements StateMachine {

  private static final byte[] NOTHING = {};

  private Table table;

  Accounts(int mebibytes) {
    table = Table.filled(mebibytes);
  }

  /** Returns a command of a size. The amount also selects the account. */
  static byte[] add(long amount, int bytes) {
    return ByteBuffer.allocate(bytes).putLong(amount).array();
  }

  @Override
  public byte[] apply(CommandContext context, byte[] command) {
    long amount = ByteBuffer.wrap(command).getLong();
    int account = Math.floorMod(amount, table.size());
    table = table.with(account, encode(balance(account) + amount));
    return NOTHING;
  }

  /** Returns the first balance. */
  @Override
  public byte[] query(byte[] query) {
    return encode(balance(0));
  }

  long total() {
    return IntStream.range(0, table.size()).mapToLong(this::balance).sum();
  }

  private long balance(int account) {
    return ByteBuffer.wrap(table.get(account)).getLong();
  }

  private static byte[] encode(long balance) {
    return ByteBuffer.allocate(Long.BYTES).putLong(balance).array();
  }

  @Override
  public SnapshotWriter snapshot() {
    return table::writeTo;
  }

  @Override
  public void restore(InputStream snapshot) throws IOException {
    table = null; // frees the heap for the new one
    table = Table.read(snapshot);
  }
}
