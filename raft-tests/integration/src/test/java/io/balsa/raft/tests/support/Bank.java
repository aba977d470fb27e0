package io.balsa.raft.tests.support;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.CommandContext;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;

/**
 * Moves a coin between two accounts for each command. Without the fix, a command that begins with
 * "bad" throws halfway.
 */
public class Bank implements StateMachine {
  public static final byte[] PLAIN = "plain".getBytes(UTF_8);
  public static final byte[] BAD = "bad".getBytes(UTF_8);

  private final boolean isFixed;
  protected long from;
  protected long to;

  public Bank(boolean isFixed) {
    this.isFixed = isFixed;
  }

  @Override
  public byte[] apply(CommandContext context, byte[] command) {
    from--;
    if (!isFixed && new String(command, UTF_8).startsWith("bad")) {
      throw new NullPointerException("the transfer has no note");
    }
    to++;
    return accounts().getBytes(UTF_8);
  }

  public String accounts() {
    return from + "/" + to;
  }

  @Override
  public long digest() {
    return 1_000_003 * from + to;
  }

  @Override
  public SnapshotWriter snapshot() {
    long[] copy = {from, to};
    return out -> {
      new DataOutputStream(out).writeLong(copy[0]);
      new DataOutputStream(out).writeLong(copy[1]);
    };
  }

  @Override
  public void restore(InputStream snapshot) throws IOException {
    from = new DataInputStream(snapshot).readLong();
    to = new DataInputStream(snapshot).readLong();
  }
}
