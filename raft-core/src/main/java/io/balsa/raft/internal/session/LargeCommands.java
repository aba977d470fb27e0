package io.balsa.raft.internal.session;

import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.internal.protocol.ClientRequest;
import io.balsa.raft.internal.protocol.Failure;
import io.balsa.raft.internal.session.SessionTable.Executed;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The large commands of which the log does not contain all parts yet. They are the same on every
 * replica.
 *
 * <ul>
 *   <li>The first part of a command reserves the memory for all parts.
 *   <li>The parts arrive in order. A repeated part only shows that its client is alive.
 *   <li>If there is no room, a new command replaces commands that have received no part for {@link
 *       #IDLE_MILLIS} of log time. Their clients start again.
 * </ul>
 */
public final class LargeCommands {
  public static final long IDLE_MILLIS = 10_000;

  /** The first {@code received} bytes of {@code command} never change. */
  private record Incomplete(byte[] command, int received, long changedAt) {}

  private final Map<Executed, Incomplete> commands = new LinkedHashMap<>();

  /**
   * Adds a part. Returns the response for the client, or null if the command is now complete.
   *
   * @param room the limit for all incomplete commands, in bytes
   * @param time the log time
   */
  byte[] add(Executed id, ClientRequest.Propose part, int room, long time) {
    byte[] bytes = part.command();
    Incomplete before = commands.get(id);
    if (before == null) {
      if (part.offset() > 0) {
        return SessionResponse.received(0);
      }
      if (!makeRoom(part.size(), room, time)) {
        return SessionResponse.failed(
            Failure.BUSY,
            "the cluster is receiving other large commands, which may have "
                + room
                + " bytes in total");
      }
      before = new Incomplete(new byte[part.size()], 0, time);
    }
    int received = before.received;
    if (part.offset() == received && bytes.length <= before.command.length - received) {
      System.arraycopy(bytes, 0, before.command, received, bytes.length);
      received += bytes.length;
    }
    commands.put(id, new Incomplete(before.command, received, time));
    return received < before.command.length ? SessionResponse.received(received) : null;
  }

  /** Returns the command with its last part, which does not count as received, or null. */
  byte[] preview(Executed id, ClientRequest.Propose last) {
    Incomplete before = commands.get(id);
    byte[] bytes = last.command();
    if (before == null
        || before.received != last.offset()
        || bytes.length != before.command.length - before.received) {
      return null;
    }
    System.arraycopy(bytes, 0, before.command, before.received, bytes.length);
    return before.command;
  }

  private boolean makeRoom(int size, long room, long time) {
    long needed = size + commands.values().stream().mapToLong(c -> c.command.length).sum();
    Iterator<Incomplete> all = commands.values().iterator();
    while (needed > room && all.hasNext()) {
      Incomplete command = all.next();
      if (time - command.changedAt >= IDLE_MILLIS) {
        needed -= command.command.length;
        all.remove();
      }
    }
    return needed <= room;
  }

  /** Removes a complete command and returns it. */
  byte[] take(Executed id) {
    return commands.remove(id).command;
  }

  /** Removes the commands of a session whose client sends no more parts. */
  void forget(long session, long completedBelow) {
    if (!commands.isEmpty()) {
      commands.keySet().removeIf(c -> c.session() == session && c.sequence() < completedBelow);
    }
  }

  /** Captures the commands without a copy of their bytes. */
  SnapshotWriter capture() {
    Map<Executed, Incomplete> captured = new LinkedHashMap<>(commands);
    return out -> {
      DataOutputStream data = new DataOutputStream(out);
      data.writeInt(captured.size());
      for (Map.Entry<Executed, Incomplete> e : captured.entrySet()) {
        Incomplete command = e.getValue();
        data.writeLong(e.getKey().session());
        data.writeLong(e.getKey().sequence());
        data.writeLong(command.changedAt);
        data.writeInt(command.command.length);
        data.writeInt(command.received);
        data.write(command.command, 0, command.received);
      }
    };
  }

  void read(DataInputStream in) throws IOException {
    for (int count = in.readInt(); count > 0; count--) {
      Executed id = new Executed(in.readLong(), in.readLong());
      long changedAt = in.readLong();
      byte[] command = new byte[in.readInt()];
      int received = in.readInt();
      in.readFully(command, 0, received);
      commands.put(id, new Incomplete(command, received, changedAt));
    }
  }
}
