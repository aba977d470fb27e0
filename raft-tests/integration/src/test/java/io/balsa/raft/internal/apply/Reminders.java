package io.balsa.raft.internal.apply;

import io.balsa.raft.CommandContext;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;

/** A service with timers, whose state depends on the order of all calls. */
public final class Reminders implements StateMachine {
  private static final byte SCHEDULE = 0;
  private static final byte CANCEL = 1;
  private static final byte REMIND = 2;
  private static final byte TICK = 3;

  private long hash;
  private long nextTick;

  /** Not in the snapshot, so a restored replica schedules the existing timer again. */
  private boolean isTickScheduled;

  /** Returns a command that schedules or cancels one of a few timers. */
  public static byte[] command(RandomGenerator random) {
    byte type = random.nextInt(4) == 0 ? CANCEL : SCHEDULE;
    return new byte[] {type, (byte) random.nextInt(8), (byte) random.nextInt(-2, 10)};
  }

  @Override
  public byte[] apply(CommandContext context, byte[] command) {
    hash = 31 * hash + Arrays.hashCode(command);
    if (command[0] == SCHEDULE) {
      Duration time = context.logTime().plusSeconds(command[2]);
      context.timers().schedule("r" + command[1], time, new byte[] {REMIND, command[1]});
    } else if (command[0] == CANCEL) {
      context.timers().cancel("r" + command[1]);
    }
    if (command[0] == TICK || nextTick == 0) {
      nextTick = context.logTime().plusSeconds(1).toMillis();
      isTickScheduled = false;
    }
    if (!isTickScheduled) {
      context.timers().schedule("tick", Duration.ofMillis(nextTick), new byte[] {TICK});
      isTickScheduled = true;
    }
    return new byte[] {(byte) hash};
  }

  @Override
  public void sessionsEnded(CommandContext context, List<Long> sessions) {
    hash = 31 * hash + sessions.hashCode();
  }

  @Override
  public long digest() {
    return hash;
  }

  @Override
  public SnapshotWriter snapshot() {
    long[] captured = {hash, nextTick};
    return out -> {
      for (long value : captured) {
        new DataOutputStream(out).writeLong(value);
      }
    };
  }

  @Override
  public void restore(InputStream snapshot) throws IOException {
    DataInputStream in = new DataInputStream(snapshot);
    hash = in.readLong();
    nextTick = in.readLong();
    isTickScheduled = false;
  }
}
