package io.balsa.raft.examples.demo;

import io.balsa.raft.storage.FileStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/**
 * The directory with the data and logs of a cluster.
 *
 * <ul>
 *   <li>A temporary directory is deleted on exit, also after a signal. It is kept after a failure,
 *       for investigation.
 *   <li>The cluster is closed first.
 * </ul>
 */
public final class ClusterDirectory implements AutoCloseable {
  private final Path directory;
  private final boolean named;
  private final ProgressPrinter progress;
  private volatile boolean kept;
  private volatile boolean exiting;
  private Cluster cluster;
  private boolean closed;

  private ClusterDirectory(Path directory, boolean named, ProgressPrinter progress) {
    this.directory = directory;
    this.named = named;
    this.progress = progress;
    Runtime.getRuntime().addShutdownHook(new Thread(this::onExit, "exit"));
  }

  /** Opens the given directory, or a new temporary directory for null. */
  static ClusterDirectory of(Path named, ProgressPrinter progress) throws IOException {
    if (named == null) {
      return new ClusterDirectory(Files.createTempDirectory("balsa-cluster-"), false, progress);
    }
    FileStorage.open(named).close(); // refuses a path such as ~/data, and creates nothing
    try {
      Path directory = Files.createDirectories(named).toAbsolutePath().normalize();
      return new ClusterDirectory(directory, true, progress);
    } catch (IOException e) {
      throw new IOException("cannot create directory " + named + ": " + e, e);
    }
  }

  Path directory() {
    return directory;
  }

  /** Sets the cluster to close before the directory is deleted. */
  synchronized void setCluster(Cluster cluster) {
    this.cluster = cluster;
  }

  /** Keeps the directory after a failure, unless the failure is a consequence of the exit. */
  void keep() {
    kept = !exiting;
  }

  /** Deletes a file, or a directory with its content. Does nothing if it does not exist. */
  public static void delete(Path path) throws IOException {
    if (Files.notExists(path)) {
      return;
    }
    try (Stream<Path> files = Files.walk(path)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    }
  }

  /** Runs on each exit of the program, also after a signal. */
  private void onExit() {
    exiting = true;
    progress.mute();
    try {
      close();
    } catch (IOException e) {
      System.err.println("cannot delete " + directory + ": " + e);
    }
  }

  @Override
  public synchronized void close() throws IOException {
    if (closed) {
      return;
    }
    closed = true;
    if (cluster != null) {
      cluster.close();
    }
    if (!named && !kept) {
      delete(directory);
    }
  }
}
