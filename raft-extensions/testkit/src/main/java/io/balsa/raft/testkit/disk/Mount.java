package io.balsa.raft.testkit.disk;

import java.io.IOException;
import java.nio.channels.Channel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.WatchService;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A {@link SimulatedDisk} as one process sees it.
 *
 * <ul>
 *   <li>It ends with its process. Then all objects obtained from it fail, and it no longer refers
 *       to the disk.
 *   <li>It holds the locks of the process.
 * </ul>
 */
final class Mount extends FileSystem {
  private final MountProvider provider = new MountProvider(this);
  private final FileStore space = new DiskSpace(this);
  private final List<RegionLock> locks = new ArrayList<>();
  private final Set<OpenFile> channels = ConcurrentHashMap.newKeySet();

  /** Null after the death of the process. */
  private volatile @Nullable DiskOperations driver;

  private volatile @Nullable String causeOfDeath;

  Mount(DiskOperations driver) {
    this.driver = driver;
  }

  /** Requires the lock of {@link DiskOperations}. */
  void end(String cause) {
    causeOfDeath = cause;
    driver = null;
    synchronized (locks) {
      locks.clear();
    }
    channels.clear();
  }

  void opened(OpenFile channel) {
    channels.add(channel);
  }

  void closed(OpenFile channel) {
    channels.remove(channel);
    unlockAll(channel);
  }

  boolean isOpen(Node node) {
    return channels.stream().anyMatch(channel -> channel.node() == node);
  }

  List<String> openFiles() {
    return channels.stream().map(OpenFile::path).sorted().toList();
  }

  DiskOperations driver() throws IOException {
    DiskOperations current = driver;
    if (current == null) {
      throw new IOException(causeOfDeath);
    }
    return current;
  }

  boolean isDead() {
    return driver == null;
  }

  IOException death() {
    return new IOException(causeOfDeath);
  }

  void lock(RegionLock wanted) {
    synchronized (locks) {
      for (RegionLock held : locks) {
        if (held.file() == wanted.file() && held.overlaps(wanted.position(), wanted.size())) {
          throw new OverlappingFileLockException();
        }
      }
      locks.add(wanted);
    }
  }

  void unlock(RegionLock lock) {
    synchronized (locks) {
      locks.remove(lock);
    }
  }

  private void unlockAll(Channel channel) {
    synchronized (locks) {
      locks.removeIf(lock -> lock.acquiredBy() == channel);
    }
  }

  boolean isLocked(RegionLock lock) {
    synchronized (locks) {
      return locks.contains(lock);
    }
  }

  static UnsupportedOperationException unsupported(String what) {
    return new UnsupportedOperationException("a simulated disk does not support " + what);
  }

  @Override
  public MountProvider provider() {
    return provider;
  }

  @Override
  public void close() {
    throw unsupported("closing; kill its process instead");
  }

  @Override
  public boolean isOpen() {
    return !isDead();
  }

  @Override
  public boolean isReadOnly() {
    DiskOperations current = driver;
    return current != null && current.faults().isReadOnly();
  }

  @Override
  public String getSeparator() {
    return "/";
  }

  @Override
  public Iterable<Path> getRootDirectories() {
    return List.of(getPath("/"));
  }

  @Override
  public Iterable<FileStore> getFileStores() {
    return List.of(space);
  }

  @Override
  public Set<String> supportedFileAttributeViews() {
    return Set.of("basic");
  }

  @Override
  public Path getPath(String first, String... more) {
    StringBuilder text = new StringBuilder(first);
    for (String part : more) {
      text.append(text.isEmpty() || part.isEmpty() ? "" : "/").append(part);
    }
    return MountedPath.parse(this, text.toString());
  }

  @Override
  public PathMatcher getPathMatcher(String syntaxAndPattern) {
    PathMatcher matcher = FileSystems.getDefault().getPathMatcher(syntaxAndPattern);
    return path -> matcher.matches(Path.of(path.toString()));
  }

  @Override
  public UserPrincipalLookupService getUserPrincipalLookupService() {
    throw unsupported("users");
  }

  @Override
  public WatchService newWatchService() {
    throw unsupported("watching a directory");
  }
}
