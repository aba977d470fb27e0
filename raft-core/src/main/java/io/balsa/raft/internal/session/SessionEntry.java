package io.balsa.raft.internal.session;

import io.balsa.raft.internal.environment.Limits;
import io.balsa.raft.internal.protocol.ClientRequest.CloseSession;
import io.balsa.raft.internal.protocol.ClientRequest.EndSessions;
import io.balsa.raft.internal.protocol.ClientRequest.KeepAlive;
import io.balsa.raft.internal.protocol.ClientRequest.OpenSession;
import io.balsa.raft.internal.protocol.ClientRequest.Propose;
import io.balsa.raft.internal.protocol.ClientRequest.SessionRequest;
import io.balsa.raft.internal.protocol.SessionKey;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Converts a request to the data of a log entry and back; docs/internals/formats.md specifies the
 * layout.
 */
public final class SessionEntry {
  /** The size of the log entry of a part of a command without the part itself, in bytes. */
  public static final int OVERHEAD = 45;

  private static final byte OPEN = 1;
  private static final byte COMMAND = 2;
  private static final byte KEEP_ALIVE = 3;
  private static final byte CLOSE = 4;
  private static final byte PART = 5;
  private static final byte END = 6;

  /** The position of the limit in the entry of a part. */
  private static final int ROOM_OFFSET = OVERHEAD - Integer.BYTES;

  private SessionEntry() {}

  /**
   * Returns the data of an entry.
   *
   * @param room the limit for all incomplete commands, in bytes. It depends on the heap of this
   *     node. All replicas must use the same limit, so the entry of a part contains it
   */
  public static byte[] of(SessionRequest request, int room) {
    if (request instanceof Propose p && p.size() > 0) {
      return command(PART, p, OVERHEAD)
          .putInt(p.offset())
          .putInt(p.size())
          .putInt(room)
          .put(p.command())
          .array();
    } else if (request instanceof Propose p) {
      return command(COMMAND, p, 1 + 4 * Long.BYTES).put(p.command()).array();
    } else if (request instanceof KeepAlive alive) {
      return head(KEEP_ALIVE, alive.session(), 1 + 3 * Long.BYTES)
          .putLong(alive.completedBelow())
          .array();
    } else if (request instanceof CloseSession close) {
      return head(CLOSE, close.session(), 1 + 2 * Long.BYTES).array();
    } else if (request instanceof OpenSession open) {
      byte[] client = open.client().getBytes(StandardCharsets.UTF_8);
      return ByteBuffer.allocate(1 + 4 * Long.BYTES + client.length)
          .put(OPEN)
          .putLong(open.timeoutMillis())
          .putLong(open.secret())
          .putLong(open.replaces().id())
          .putLong(open.replaces().secret())
          .put(client)
          .array();
    }
    byte[] client = ((EndSessions) request).client().getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(1 + client.length).put(END).put(client).array();
  }

  private static ByteBuffer command(byte kind, Propose p, int overhead) {
    return head(kind, p.session(), overhead + p.command().length)
        .putLong(p.sequence())
        .putLong(p.completedBelow());
  }

  private static ByteBuffer head(byte kind, SessionKey session, int size) {
    return ByteBuffer.allocate(size).put(kind).putLong(session.id()).putLong(session.secret());
  }

  public static boolean isKeepAlive(byte[] data) {
    return data.length > 0 && data[0] == KEEP_ALIVE;
  }

  /** Returns whether the entry has a command, or a part of one. */
  public static boolean isCommand(byte[] data) {
    return data.length > 0 && (data[0] == COMMAND || data[0] == PART);
  }

  public static boolean isPart(byte[] data) {
    return data.length > 0 && data[0] == PART;
  }

  public static boolean isClose(byte[] data) {
    return data.length > 0 && data[0] == CLOSE;
  }

  /** Returns false if only a later release knows the kind of the request. */
  public static boolean isKnown(byte[] data) {
    return data.length > 0 && data[0] >= OPEN && data[0] <= END;
  }

  /** Returns the limit for all incomplete commands from the entry of a part. */
  static int room(byte[] data) {
    // A faulty node could otherwise stop all replicas for ever, by a size that no array can have.
    return Math.min(ByteBuffer.wrap(data).getInt(ROOM_OFFSET), Limits.MAX_COMMAND_BYTES);
  }

  /**
   * Returns the request in an entry, or null if the data is invalid. All replicas get the same
   * result.
   */
  public static SessionRequest request(byte[] data) {
    try {
      ByteBuffer bytes = ByteBuffer.wrap(data);
      byte kind = bytes.get();
      if (kind == OPEN) {
        long timeoutMillis = bytes.getLong();
        long secret = bytes.getLong();
        SessionKey replaces = new SessionKey(bytes.getLong(), bytes.getLong());
        return new OpenSession(
            timeoutMillis, secret, StandardCharsets.UTF_8.decode(bytes).toString(), replaces);
      } else if (kind == END) {
        return new EndSessions(StandardCharsets.UTF_8.decode(bytes).toString());
      }
      SessionKey session = new SessionKey(bytes.getLong(), bytes.getLong());
      return switch (kind) {
        case COMMAND, PART -> command(kind, session, bytes);
        case KEEP_ALIVE -> new KeepAlive(session, bytes.getLong());
        case CLOSE -> new CloseSession(session);
        default -> null;
      };
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      return null;
    }
  }

  private static Propose command(byte kind, SessionKey session, ByteBuffer bytes) {
    long sequence = bytes.getLong();
    long completedBelow = bytes.getLong();
    int offset = 0;
    int size = 0;
    if (kind == PART) {
      offset = bytes.getInt();
      size = bytes.getInt();
      bytes.getInt(); // see room
    }
    byte[] command = Arrays.copyOfRange(bytes.array(), bytes.position(), bytes.limit());
    return new Propose(session, sequence, completedBelow, command, offset, size);
  }
}
