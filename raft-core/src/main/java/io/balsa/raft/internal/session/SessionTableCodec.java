package io.balsa.raft.internal.session;

import io.balsa.raft.SnapshotWriter;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;

/**
 * The format of the session table in a snapshot, in front of the state machine's image; see
 * docs/internals/formats.md.
 */
public final class SessionTableCodec {
  private static final int VERSION = 1;

  private SessionTableCodec() {}

  /** Captures the table. */
  public static SnapshotWriter capture(SessionTable table) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      write(table, out);
    } catch (IOException e) {
      throw new UncheckedIOException(e); // a ByteArrayOutputStream does not throw
    }
    SnapshotWriter largeCommands = table.largeCommands.capture();
    return out -> {
      bytes.writeTo(out);
      largeCommands.writeTo(out);
    };
  }

  private static void write(SessionTable table, DataOutputStream out) throws IOException {
    out.writeByte(VERSION);
    out.writeLong(table.time());
    out.writeInt(table.sessions.size());
    for (Map.Entry<Long, SessionTable.Session> e : table.sessions.entrySet()) {
      SessionTable.Session session = e.getValue();
      out.writeLong(e.getKey());
      out.writeUTF(session.owner);
      out.writeLong(session.secret);
      out.writeLong(session.timeoutMillis);
      out.writeLong(session.activeAt);
      out.writeLong(session.completedBelow);
      out.writeLong(session.nextSequence);
    }
    Map<SessionTable.Executed, byte[]> results = table.keptResults();
    out.writeInt(results.size());
    for (Map.Entry<SessionTable.Executed, byte[]> e : results.entrySet()) {
      out.writeLong(e.getKey().session());
      out.writeLong(e.getKey().sequence());
      out.writeInt(e.getValue().length);
      out.write(e.getValue());
    }
  }

  /** Reads a session table. The next byte of the stream is then the first byte after the table. */
  public static SessionTable read(InputStream image, KeptResults kept) throws IOException {
    DataInputStream in = new DataInputStream(image);
    int version = in.readUnsignedByte();
    if (version != VERSION) {
      throw new IOException(
          ("the session table in the snapshot has version %s, but this version of the library"
                  + " supports only %s. Start the node with the newer version that it had before")
              .formatted(version, VERSION));
    }
    SessionTable table = new SessionTable(kept);
    table.advanceTo(in.readLong());
    int sessions = in.readInt();
    for (int i = 0; i < sessions; i++) {
      readSession(in, table);
    }
    table.updateNextExpiry();
    int results = in.readInt();
    for (int i = 0; i < results; i++) {
      SessionTable.Executed of = new SessionTable.Executed(in.readLong(), in.readLong());
      byte[] result = new byte[in.readInt()];
      in.readFully(result);
      table.results.keep(of.session(), of.sequence(), result);
    }
    table.largeCommands.read(in);
    return table;
  }

  private static void readSession(DataInputStream in, SessionTable table) throws IOException {
    long id = in.readLong();
    SessionTable.Session session =
        new SessionTable.Session(in.readUTF(), in.readLong(), in.readLong(), in.readLong());
    session.completedBelow = in.readLong();
    session.nextSequence = in.readLong();
    table.sessions.put(id, session);
  }
}
