package io.balsa.raft.cli;

import io.balsa.raft.RaftException;
import io.balsa.raft.StorageException;
import io.balsa.raft.cli.offline.BackupDirectory;
import io.balsa.raft.cli.output.ExitCode;
import io.balsa.raft.cli.output.Output;
import io.balsa.raft.client.RaftAdmin;
import io.balsa.raft.internal.support.Throwables;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.SnapshotMetadata;
import io.balsa.raft.storage.Backup;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** Writes a backup of running groups. */
@Command(
    name = "backup",
    description = {
      "Writes the state of all groups of the given nodes, or of the group of --group.",
      "One group needs a new file, a pipe or the standard output. Several groups get a new directory.",
      "The state comes from one of the given nodes, a follower if possible.",
      "The backup contains all commands that were acknowledged before this command started."
    })
final class BackupCommand implements Callable<Integer> {
  /** The name of the standard input and of the standard output. */
  static final String STANDARD = "-";

  @ParentCommand private Balsa balsa;
  @Mixin private Connection connection;
  @Mixin private Output output;

  @Parameters(
      paramLabel = "PATH",
      description =
          "The file or directory to create, an existing named pipe, or - for standard output.")
  private Path file;

  @Override
  public Integer call() throws IOException {
    boolean isStream = file.toString().equals(STANDARD) || isStream(file);
    if (!isStream) { // a snapshot can take long
      check(file);
    }
    try (BackupSources sources = new BackupSources(connection)) {
      sources.find(connection.namedGroup());
      List<String> groups = sources.groups();
      if (groups.size() > 1 && isStream) {
        throw new IllegalArgumentException(
            "a stream takes one group, but the nodes have %s. Name a new directory, or add --group"
                .formatted(groups));
      } else if (groups.size() > 1) {
        return writeDirectory(sources);
      }
      BackupSources.Source source = sources.open(groups.get(0));
      if (connection.namedGroup() == null) {
        sources.unreachable().forEach(balsa.err::println);
      }
      if (isStream) {
        writeStream(source.admin());
        balsa.err.println("the backup comes from node " + source.node());
      } else {
        show(file, write(source.admin(), file), source.node(), output);
      }
      return ExitCode.OK;
    }
  }

  private static Backup write(RaftAdmin admin, Path target) throws StorageException {
    SnapshotMetadata snapshot = admin.snapshotForBackup().join();
    return Backup.write(target, snapshot, new RemoteSnapshot(admin, snapshot));
  }

  private void writeStream(RaftAdmin admin) throws IOException {
    SnapshotMetadata snapshot = admin.snapshotForBackup().join();
    try (OutputStream out =
        file.toString().equals(STANDARD)
            ? new StandardOutput(balsa.out)
            : Files.newOutputStream(file, StandardOpenOption.WRITE)) {
      Backup.write(out, snapshot, new RemoteSnapshot(admin, snapshot));
    }
  }

  /** Saves each group that can be saved. */
  private int writeDirectory(BackupSources sources) throws IOException {
    List<String> groups = sources.groups();
    List<String> problems = new ArrayList<>(sources.unreachable());
    BackupDirectory directory = BackupDirectory.begin(file);
    int saved = 0;
    for (int i = 1; i <= groups.size(); i++) {
      String group = groups.get(i - 1);
      try {
        BackupSources.Source source = sources.open(group);
        Backup backup = write(source.admin(), directory.file(i, group));
        directory.add(backup);
        showProgress(i, groups.size(), "saved", backup, source.node(), output);
        saved++;
      } catch (RaftException | CompletionException | StorageException e) {
        problems.add("group " + group + " was not saved: " + Throwables.unwrap(e).getMessage());
      }
    }
    directory.finish(problems);
    problems.forEach(balsa.err::println);
    output.print(
        "%s has %d of %d groups".formatted(file, saved, groups.size()),
        Map.of("directory", file.toString(), "groups", saved, "problems", problems));
    return problems.isEmpty() ? ExitCode.OK : ExitCode.NO;
  }

  /** Returns whether the file is a pipe or a device. */
  static boolean isStream(Path file) {
    return Files.exists(file) && !Files.isRegularFile(file) && !Files.isDirectory(file);
  }

  private static void check(Path file) throws StorageException {
    if (Files.exists(file)) {
      throw new StorageException(file + " exists. Choose another name, or - for standard output");
    }
    Path directory = file.toAbsolutePath().getParent();
    if (!Files.isDirectory(directory)) {
      throw new StorageException(
          "cannot create %s, because there is no directory %s".formatted(file, directory));
    }
    if (!Files.isWritable(directory)) {
      throw new StorageException("no permission to create a file in " + directory);
    }
  }

  /** Fails when the program that reads the standard output has ended. */
  private static final class StandardOutput extends FilterOutputStream {
    private final PrintStream stream;

    StandardOutput(PrintStream stream) {
      super(stream);
      this.stream = stream;
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      stream.write(bytes, offset, length);
      flush();
    }

    @Override
    public void flush() throws IOException {
      if (stream.checkError()) {
        throw new IOException("the standard output was closed before the end of the backup");
      }
    }

    @Override
    public void close() throws IOException {
      flush(); // the standard output stays open for the process
    }
  }

  /**
   * Prints one line for a backup of many.
   *
   * @param source the node that has supplied the backup, or null if it is unknown
   */
  static void showProgress(
      int number, int count, String verb, Backup backup, NodeId source, Output output) {
    String line =
        "%d/%d %s %s: %d bytes of %s"
            .formatted(
                number, count, verb, backup.group(), backup.snapshot().bytes(), backup.time());
    output.print(source == null ? line : line + " from node " + source, fields(backup, source));
  }

  /**
   * Prints the description of a backup.
   *
   * @param source the node that has supplied the backup, or null if it is unknown
   */
  static void show(Path file, Backup backup, NodeId source, Output output) {
    Map<String, Object> fields = new LinkedHashMap<>(Map.of("file", file.toString()));
    fields.putAll(fields(backup, source));
    if (output.isJson()) {
      output.print("", fields);
    } else {
      output.table(
          fields.entrySet().stream()
              .map(field -> List.of(field.getKey(), field.getValue().toString()))
              .toList());
    }
  }

  private static Map<String, Object> fields(Backup backup, NodeId source) {
    SnapshotMetadata snapshot = backup.snapshot();
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("time", backup.time().toString());
    fields.put("group", backup.group());
    if (source != null) {
      fields.put("node", source.value());
    }
    fields.put("cluster", String.valueOf(snapshot.configuration().clusterId()));
    fields.put(
        "members", snapshot.configuration().members().stream().map(String::valueOf).toList());
    fields.put("index", snapshot.index());
    fields.put("term", snapshot.last().term());
    fields.put("version", backup.version());
    fields.put("bytes", snapshot.bytes());
    return fields;
  }
}
