package io.balsa.raft.tests.support;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.CommandContext;
import io.balsa.raft.CommandRejectedException;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;

/** A state machine in which each command adds a row. Its fields make up a release of a service. */
public class Rows implements StateMachine {
  /** The state, which survives a restart if the next state machine gets it. */
  public static final class Table {
    public long rows;
    public long index;
  }

  public final Table table;
  private final boolean isOnDisk;
  private String result = "ok";
  private long digestFactor;
  private String rejected;

  private Rows(Table table, boolean isOnDisk) {
    this.table = table;
    this.isOnDisk = isOnDisk;
  }

  public Rows() {
    this(new Table(), false);
  }

  public static Rows on(Table disk) {
    return new Rows(disk, true);
  }

  public Rows withResult(String text) {
    result = text;
    return this;
  }

  public Rows withDigest(long factor) {
    digestFactor = factor;
    return this;
  }

  public Rows rejecting(String command) {
    rejected = command;
    return this;
  }

  public static byte[] command(String text) {
    return text.getBytes(UTF_8);
  }

  @Override
  public byte[] apply(CommandContext context, byte[] command) {
    if (new String(command, UTF_8).equals(rejected)) {
      throw new CommandRejectedException("cannot add " + rejected);
    }
    table.rows++;
    table.index = context.index();
    return command(result);
  }

  @Override
  public void batchApplied(long lastIndex) {
    table.index = lastIndex;
  }

  public long count() {
    return table.rows;
  }

  @Override
  public long appliedIndex() {
    return isOnDisk ? table.index : IN_MEMORY;
  }

  @Override
  public long digest() {
    return digestFactor == 0 ? NO_DIGEST : digestFactor * table.rows;
  }

  @Override
  public SnapshotWriter snapshot() {
    long rows = table.rows;
    long index = table.index;
    return image -> {
      DataOutputStream out = new DataOutputStream(image);
      out.writeLong(rows);
      out.writeLong(index);
    };
  }

  @Override
  public void restore(InputStream snapshot) throws IOException {
    DataInputStream in = new DataInputStream(snapshot);
    table.rows = in.readLong();
    table.index = in.readLong();
  }
}
