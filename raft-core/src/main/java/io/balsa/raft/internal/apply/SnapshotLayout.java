package io.balsa.raft.internal.apply;

import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.internal.protocol.SnapshotContent;
import io.balsa.raft.internal.session.KeptResults;
import io.balsa.raft.internal.session.SessionTable;
import io.balsa.raft.internal.session.SessionTableCodec;
import io.balsa.raft.internal.support.LogFormat;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Balsa's own state in a snapshot, which precedes the image of the state machine.
 * docs/internals/formats.md specifies the bytes.
 *
 * @param lastExecuted the index of the last command that was not rejected
 * @param digest the digest of the image, as in a checkpoint
 * @param format the active {@link LogFormat}. One after the first is stored like the name of a
 *     module, so that every release without it refuses the snapshot
 * @param modules the names of the modules whose state the image contains
 */
@NullMarked
record SnapshotLayout(
    SnapshotContent content,
    SessionTable sessions,
    long lastExecuted,
    long lastCallIndex,
    boolean isVersionHeld,
    Checkpoints.Stored checkpoints,
    long digest,
    List<TimerQueue.Timer> timers,
    int format,
    List<String> modules) {
  private static final String FORMAT = "Balsa's log format ";

  /** Captures the sessions now, and returns a writer for the whole snapshot that owns the image. */
  SnapshotWriter capture(SnapshotWriter image) {
    SnapshotWriter table = SessionTableCodec.capture(sessions);
    return new SnapshotWriter() {
      @Override
      public void writeTo(OutputStream out) throws IOException {
        content.writeTo(out);
        table.writeTo(out);
        writeRest(new DataOutputStream(out));
        image.writeTo(out);
      }

      @Override
      public void close() throws IOException {
        image.close();
      }
    };
  }

  private void writeRest(DataOutputStream out) throws IOException {
    out.writeLong(lastExecuted);
    out.writeLong(lastCallIndex);
    out.writeBoolean(isVersionHeld);
    out.writeLong(checkpoints.laterRejections());
    out.writeLong(checkpoints.after());
    out.writeLong(checkpoints.index());
    out.writeLong(checkpoints.digest());
    out.writeLong(checkpoints.rejections());
    out.writeLong(digest);
    out.writeInt(timers.size());
    for (TimerQueue.Timer timer : timers) {
      out.writeUTF(timer.name());
      out.writeLong(timer.time());
      out.writeInt(timer.command().length);
      out.write(timer.command());
    }
    List<String> names = new ArrayList<>(modules);
    if (format > LogFormat.FIRST) {
      names.add(0, FORMAT + format);
    }
    out.writeInt(names.size());
    for (String name : names) {
      out.writeUTF(name);
    }
  }

  /** Reads a snapshot up to the first byte of its image. */
  static SnapshotLayout read(InputStream snapshot, KeptResults kept) throws IOException {
    SnapshotContent content = SnapshotContent.read(snapshot);
    SessionTable sessions = SessionTableCodec.read(snapshot, kept);
    DataInputStream in = new DataInputStream(snapshot);
    long lastExecuted = in.readLong();
    long lastCall = in.readLong();
    boolean isHeld = in.readBoolean();
    Checkpoints.Stored hashes =
        new Checkpoints.Stored(
            in.readLong(), in.readLong(), in.readLong(), in.readLong(), in.readLong());
    long digest = in.readLong();
    List<TimerQueue.Timer> timers = new ArrayList<>();
    for (int count = in.readInt(); count > 0; count--) {
      TimerQueue.Timer timer =
          new TimerQueue.Timer(in.readUTF(), in.readLong(), new byte[in.readInt()]);
      in.readFully(timer.command());
      timers.add(timer);
    }
    int format = LogFormat.FIRST;
    List<String> modules = new ArrayList<>();
    for (int count = in.readInt(); count > 0; count--) {
      String name = in.readUTF();
      if (name.startsWith(FORMAT)) {
        format = Integer.parseInt(name.substring(FORMAT.length()));
      } else {
        modules.add(name);
      }
    }
    return new SnapshotLayout(
        content, sessions, lastExecuted, lastCall, isHeld, hashes, digest, timers, format, modules);
  }
}
