package io.balsa.raft.testkit.simulation;

import io.balsa.raft.CommandContext;
import io.balsa.raft.CommandRejectedException;
import io.balsa.raft.RequestCodec;
import io.balsa.raft.table.Cell;
import io.balsa.raft.table.Table;
import io.balsa.raft.table.TableStateMachine;
import io.balsa.raft.testkit.simulation.Registers.Kind;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The {@link Registers} on tables. Each command first changes two tables and a cell, and only then
 * decides whether it is rejected. It throws if a rejection, a rollback or a restore has left the
 * tables in disagreement.
 */
final class TableRegisters extends TableStateMachine<byte[], byte[]> implements Registers.Machine {
  private static final RequestCodec<byte[], byte[]> BYTES =
      new RequestCodec<>(bytes -> bytes, bytes -> bytes, bytes -> bytes, bytes -> bytes);

  record Register(long number, long writes) {}

  record ByNumber(long number, int key) {}

  private final Table<Integer, Register> registers =
      table("registers", Integer.class, Register.class);
  private final Table<ByNumber, Boolean> index = table("index", ByNumber.class, Boolean.class);
  private final Cell<Long> writes = cell("writes", Long.class);

  TableRegisters() {
    super(BYTES);
  }

  @Override
  public byte[] execute(CommandContext context, byte[] command) {
    if (command.length == 0) {
      throw new IllegalStateException("the timer of a rejected command has fired");
    }
    checkTablesAgree();
    Registers.Request request = Registers.Request.of(command);
    int key = request.key();
    Register before = registers.getOrDefault(key, new Register(0, 0));
    boolean isRejected = request.isRejectedAt(before.number);
    long after =
        Registers.after(isRejected ? Kind.SWAP : request.kind(), before.number, request.number());
    registers.put(key, new Register(after, before.writes + 1));
    index.remove(new ByNumber(before.number, key));
    index.put(new ByNumber(after, key), true);
    writes.merge(1L, Long::sum);
    if (isRejected) {
      context.timers().schedule("never", Duration.ZERO, new byte[0]);
      throw new CommandRejectedException("the value is odd");
    }
    return Registers.response(command, before.number);
  }

  private void checkTablesAgree() {
    Set<ByNumber> expected =
        registers.view().entrySet().stream()
            .map(row -> new ByNumber(row.getValue().number, row.getKey()))
            .collect(Collectors.toSet());
    long sum = registers.view().values().stream().mapToLong(Register::writes).sum();
    if (!expected.equals(index.view().keySet()) || sum != writes.getOrDefault(0L)) {
      throw new IllegalStateException("the tables disagree: " + state());
    }
  }

  @Override
  public byte[] query(byte[] key) {
    return ByteBuffer.allocate(Long.BYTES).putLong(value(ByteBuffer.wrap(key).getInt())).array();
  }

  @Override
  public long value(int key) {
    return registers.getOrDefault(key, new Register(0, 0)).number;
  }

  @Override
  public Object state() {
    return List.of(registers.view(), index.view(), writes.getOrDefault(0L));
  }

  static long decode(byte[] response) {
    return ByteBuffer.wrap(BYTES.decodeResult(response)).getLong();
  }
}
