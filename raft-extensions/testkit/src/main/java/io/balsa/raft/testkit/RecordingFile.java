package io.balsa.raft.testkit;

import static java.nio.file.StandardOpenOption.CREATE_NEW;

import io.balsa.raft.CommandContext;
import io.balsa.raft.testkit.ContractReplica.Command;
import io.balsa.raft.testkit.ContractReplica.DueTimers;
import io.balsa.raft.testkit.ContractReplica.EndOfSession;
import io.balsa.raft.testkit.ContractReplica.Entry;
import io.balsa.raft.testkit.ContractReplica.Response;
import io.balsa.raft.testkit.ContractReplica.Snapshot;
import io.balsa.raft.testkit.ContractReplica.Timer;
import io.balsa.raft.testkit.RecordedLog.Effect;
import io.balsa.raft.testkit.RecordedLog.Step;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * Writes and reads recordings; docs/internals/formats.md has the format. Users commit these files,
 * so each release must read all earlier formats.
 */
final class RecordingFile {
  static final String SUFFIX = ".recording";

  private static final int FORMAT = 1;
  private static final int COMMAND = 0;
  private static final int END_OF_SESSION = 1;
  private static final int DUE_TIMERS = 2;

  private interface Writer<T> {
    void write(DataOutputStream out, T value) throws IOException;
  }

  private interface Reader<T> {
    T read() throws IOException;
  }

  private RecordingFile() {}

  static List<Path> list(Path directory) throws IOException {
    try (Stream<Path> files = Files.notExists(directory) ? Stream.of() : Files.list(directory)) {
      return files.filter(file -> file.toString().endsWith(SUFFIX)).sorted().toList();
    }
  }

  static void write(Path file, List<RecordedLog> logs) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(new GZIPOutputStream(bytes))) {
      out.writeInt(FORMAT);
      writeList(out, logs, (to, log) -> writeList(to, log.steps(), RecordingFile::writeStep));
    }
    Files.createDirectories(file.toAbsolutePath().getParent());
    Files.write(file, bytes.toByteArray(), CREATE_NEW);
  }

  static List<RecordedLog> read(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    try (InputStream gzip = new GZIPInputStream(new ByteArrayInputStream(bytes))) {
      // Reading to the end verifies the checksum.
      DataInputStream in = new DataInputStream(new ByteArrayInputStream(gzip.readAllBytes()));
      int format = in.readInt();
      if (format != FORMAT) {
        throw new AssertionError(file + " has the format " + format + ": upgrade raft-testkit");
      }
      return readList(in, () -> new RecordedLog(readList(in, () -> readStep(in))));
    } catch (IOException e) {
      throw new AssertionError(
          file
              + " is corrupt: restore it from version control. If git converts line endings, first add \"*.recording binary\" to .gitattributes",
          e);
    }
  }

  private static void writeStep(DataOutputStream out, Step step) throws IOException {
    writeEntry(out, step.entry());
    writeList(out, step.effect().responses(), RecordingFile::writeResponse);
    writeList(out, step.effect().added(), RecordingFile::writeTimer);
    writeList(out, step.effect().removed(), RecordingFile::writeTimer);
    out.writeLong(step.effect().digest());
    out.writeBoolean(step.snapshot() != null);
    if (step.snapshot() != null) {
      writeBytes(out, step.snapshot().image());
      writeList(out, step.snapshot().timers(), RecordingFile::writeTimer);
    }
  }

  private static Step readStep(DataInputStream in) throws IOException {
    return new Step(
        readEntry(in),
        new Effect(readResponses(in), readTimers(in), readTimers(in), in.readLong()),
        in.readBoolean() ? new Snapshot(readBytes(in), readTimers(in)) : null);
  }

  private static void writeEntry(DataOutputStream out, Entry entry) throws IOException {
    out.writeLong(entry.context().index());
    writeTime(out, entry.context().logTime());
    out.writeLong(entry.context().session());
    out.writeInt(entry.context().version());
    switch (entry) {
      case Command command -> {
        out.writeByte(COMMAND);
        writeBytes(out, command.command());
      }
      case EndOfSession end -> {
        out.writeByte(END_OF_SESSION);
        out.writeLong(end.session());
      }
      case DueTimers _ -> out.writeByte(DUE_TIMERS);
    }
  }

  private static Entry readEntry(DataInputStream in) throws IOException {
    CommandContext context =
        ContractReplica.context(in.readLong(), readTime(in), in.readLong(), in.readInt());
    return switch (in.readByte()) {
      case COMMAND -> new Command(context, readBytes(in));
      case END_OF_SESSION -> new EndOfSession(context, in.readLong());
      case DUE_TIMERS -> new DueTimers(context);
      default -> throw new IOException("unknown type of entry at index " + context.index());
    };
  }

  private static void writeResponse(DataOutputStream out, Response response) throws IOException {
    writeBytes(out, response.command());
    out.writeBoolean(response.isRejected());
    writeBytes(out, response.content());
  }

  private static List<Response> readResponses(DataInputStream in) throws IOException {
    return readList(in, () -> new Response(readBytes(in), in.readBoolean(), readBytes(in)));
  }

  private static void writeTimer(DataOutputStream out, Timer timer) throws IOException {
    out.writeUTF(timer.name());
    writeTime(out, timer.time());
    writeBytes(out, timer.command().array());
  }

  private static List<Timer> readTimers(DataInputStream in) throws IOException {
    return readList(
        in, () -> new Timer(in.readUTF(), readTime(in), ByteBuffer.wrap(readBytes(in))));
  }

  private static void writeTime(DataOutputStream out, Duration time) throws IOException {
    out.writeLong(time.getSeconds());
    out.writeInt(time.getNano());
  }

  private static Duration readTime(DataInputStream in) throws IOException {
    return Duration.ofSeconds(in.readLong(), in.readInt());
  }

  private static void writeBytes(DataOutputStream out, byte[] bytes) throws IOException {
    out.writeInt(bytes.length);
    out.write(bytes);
  }

  private static byte[] readBytes(DataInputStream in) throws IOException {
    return in.readNBytes(in.readInt());
  }

  private static <T> void writeList(DataOutputStream out, List<T> list, Writer<T> element)
      throws IOException {
    out.writeInt(list.size());
    for (T value : list) {
      element.write(out, value);
    }
  }

  private static <T> List<T> readList(DataInputStream in, Reader<T> element) throws IOException {
    List<T> list = new ArrayList<>();
    for (int size = in.readInt(); size > 0; size--) {
      list.add(element.read());
    }
    return list;
  }
}
