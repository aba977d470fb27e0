package io.balsa.raft.cli.offline;

import com.google.gson.JsonParseException;
import io.balsa.raft.StorageException;
import io.balsa.raft.cli.output.Output;
import io.balsa.raft.storage.Backup;
import io.balsa.raft.storage.file.FileIo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The backup of several groups: a directory with one file for each group, and an index. The index
 * is written last, so a restore notices an interrupted backup and an incomplete copy.
 */
public final class BackupDirectory {
  private static final String INDEX = "index.json";

  /**
   * The content of the index.
   *
   * @param files the names of the files, by group
   * @param problems the reasons why groups are missing
   */
  private record Index(SortedMap<String, String> files, List<String> problems) {}

  private final Path directory;
  private final Index index;

  private BackupDirectory(Path directory, Index index) {
    this.directory = directory;
    this.index = index;
  }

  /** Creates an empty directory. */
  public static BackupDirectory begin(Path directory) throws IOException {
    return new BackupDirectory(
        Files.createDirectory(directory), new Index(new TreeMap<>(), new ArrayList<>()));
  }

  /** Returns the path for a group. The number keeps apart names that a file system does not. */
  public Path file(int number, String group) {
    String name = group.substring(0, Math.min(group.length(), 64)).replaceAll("[^\\w.-]", "_");
    return directory.resolve(number + "-" + name + ".backup");
  }

  /** Adds a file that is complete. */
  public void add(Backup backup) {
    index.files.put(backup.group(), backup.file().getFileName().toString());
  }

  /** Writes the index. */
  public void finish(List<String> problems) throws IOException {
    index.problems.addAll(problems);
    Files.writeString(
        directory.resolve(INDEX),
        Output.GSON.toJson(index),
        StandardOpenOption.CREATE_NEW,
        StandardOpenOption.SYNC);
    FileIo.syncDirectory(directory);
    FileIo.syncDirectory(directory.toAbsolutePath().getParent());
  }

  /** Reads the index of a finished backup. */
  public static BackupDirectory open(Path directory) throws IOException {
    Index index;
    try {
      index = Output.GSON.fromJson(Files.readString(directory.resolve(INDEX)), Index.class);
    } catch (NoSuchFileException | JsonParseException e) {
      index = null;
    }
    if (index == null || index.files == null || index.problems == null) {
      throw new StorageException(
          ("%s is not a complete backup, because it has no valid %s. Check the path, use another"
                  + " copy, or restore its files one by one")
              .formatted(directory, INDEX));
    }
    return new BackupDirectory(directory, index);
  }

  /** Returns the file of a group if there is one, or all files if the group is null. */
  public List<Path> files(String group) {
    Stream<String> names =
        group == null ? index.files.values().stream() : Stream.ofNullable(index.files.get(group));
    return names.map(directory::resolve).toList();
  }

  /** Returns the reasons why groups are missing. */
  public List<String> problems() {
    return index.problems;
  }
}
