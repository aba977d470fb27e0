package io.balsa.raft.testkit.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Runs the operations of processes on the disk, and ends processes.
 *
 * <ul>
 *   <li>The files are accessed only with the lock of this object. Hooks of the test are called
 *       without it.
 *   <li>At most one mount is alive, and none while the power is off.
 *   <li>An operation of a dead process never changes the disk after the power is restored.
 * </ul>
 */
final class DiskOperations {
  private final RandomGenerator random;
  private final Tree tree;
  private final DiskFaults faults = new DiskFaults();
  private Mount mount = new Mount(this);
  private boolean off;
  private Set<DiskFeature> disabled = Set.of();

  /** The number of times that power was restored. */
  private long restores;

  private Consumer<Operation> recorder = operation -> {};

  DiskOperations(RandomGenerator random, Tree tree) {
    this.random = random;
    this.tree = tree;
  }

  RandomGenerator random() {
    return random;
  }

  DiskFaults faults() {
    return faults;
  }

  /** Requires the lock of this object. */
  Tree tree() {
    return tree;
  }

  synchronized Mount mount() {
    return mount;
  }

  synchronized DiskOperations copy(RandomGenerator newRandom) {
    DiskOperations copy = new DiskOperations(newRandom, tree.copy());
    copy.disabled = disabled;
    if (off) {
      copy.cutPower();
    }
    return copy;
  }

  synchronized void disable(Set<DiskFeature> features) {
    disabled = features;
  }

  private void checkHas(DiskFeature feature, Supplier<IOException> refusal) throws IOException {
    if (disabled.contains(feature)) {
      throw refusal.get();
    }
  }

  private void checkRemovable(Mount user, List<String> path) throws IOException {
    Node node = tree.find(path);
    if (node instanceof FileNode && user.isOpen(node)) {
      String text = Tree.text(path);
      checkHas(
          DiskFeature.REMOVE_OPEN_FILE,
          () -> new FileSystemException(text, null, "The file is being used by another process"));
    }
  }

  synchronized void killProcess() {
    if (!off) {
      mount.end("the process is dead");
      mount = new Mount(this);
    }
  }

  synchronized void cutPower() {
    if (!off) {
      off = true;
      mount.end("the power is off");
    }
  }

  synchronized void restorePower() {
    if (!off) {
      throw new IllegalStateException("the power is on");
    }
    tree.crash(PowerCut.draw(tree, random));
    off = false;
    restores++;
    mount = new Mount(this);
  }

  private interface Action<T> {
    T run() throws IOException;
  }

  private interface Step<T> {
    /** Runs the operation, or fails as the interceptor asked; null means no failure. */
    T take(@Nullable IOException failure) throws IOException;
  }

  private <T> T perform(Mount user, Operation operation, Action<T> action) throws IOException {
    return step(
        user,
        operation,
        failure -> {
          if (failure != null) {
            throw failure;
          }
          return action.run();
        });
  }

  private <T> T step(Mount user, Operation operation, Step<T> step) throws IOException {
    long restoresBefore = start(user);
    IOException failure = interception(operation);
    synchronized (this) {
      try {
        if (!user.isDead()) {
          return step.take(failure);
        }
        throw failAfterDeath(operation, step, failure, user, restores == restoresBefore);
      } finally {
        if (operation.kind().isChange()) {
          recorder.accept(operation);
        }
      }
    }
  }

  private synchronized long start(Mount user) throws IOException {
    user.driver();
    return restores;
  }

  private @Nullable IOException interception(Operation operation) {
    try {
      faults.before(operation);
      return null;
    } catch (IOException e) {
      return e;
    }
  }

  /** The process died before it got the result: at random, the operation took effect or not. */
  private <T> IOException failAfterDeath(
      Operation operation,
      Step<T> step,
      @Nullable IOException failure,
      Mount user,
      boolean sameDisk) {
    IOException death = user.death();
    IOException tear = failure;
    if (failure == null && operation.kind() == Operation.Kind.WRITE) {
      tear = new TornWriteException(random.nextInt(operation.length() + 1));
    }
    boolean done = tear != null || (operation.kind().isChange() && random.nextBoolean());
    if (sameDisk && done) {
      try {
        step.take(tear);
      } catch (IOException e) {
        death.addSuppressed(e);
      }
    }
    return death;
  }

  /** Sets a callback for each operation that changes the disk. It is called with the lock. */
  synchronized void record(Consumer<Operation> newRecorder) {
    recorder = newRecorder;
  }

  FileChannel open(Mount user, List<String> path, Set<? extends OpenOption> options)
      throws IOException {
    OpenMode mode = OpenMode.of(options);
    Operation operation = Operation.of(kindOfOpening(path, mode), Tree.text(path));
    return perform(user, operation, () -> openNow(user, path, mode));
  }

  private synchronized Operation.Kind kindOfOpening(List<String> path, OpenMode mode) {
    Node node = tree.find(path);
    if (node == null) {
      return mode.creates() ? Operation.Kind.CREATE : Operation.Kind.OPEN;
    }
    return mode.truncates() ? Operation.Kind.TRUNCATE : Operation.Kind.OPEN;
  }

  private FileChannel openNow(Mount user, List<String> path, OpenMode mode) throws IOException {
    Node node = tree.find(path);
    String text = Tree.text(path);
    if (mode.writes()) {
      faults.checkWritable(text);
    }
    if (node == null) {
      if (!mode.creates()) {
        throw new NoSuchFileException(text);
      }
      node = tree.createFile(path);
    } else if (mode.mustCreate()) {
      throw new FileAlreadyExistsException(text);
    } else if (mode.writes() && !(node instanceof FileNode)) {
      throw new IOException(text + ": Is a directory");
    }
    if (mode.truncates() && node instanceof FileNode file && file.current().size() > 0) {
      tree.truncate(file, 0);
    }
    if (node instanceof DirectoryNode) {
      checkHas(DiskFeature.OPEN_DIRECTORY, () -> new AccessDeniedException(text));
    }
    OpenFile channel = new OpenFile(user, node, text, mode);
    user.opened(channel);
    return channel;
  }

  int read(Mount user, FileNode file, String path, ByteBuffer bytes, long offset)
      throws IOException {
    Operation operation = new Operation(Operation.Kind.READ, path, offset, bytes.remaining());
    return perform(
        user,
        operation,
        () -> {
          faults.checkRead();
          int length = faults.transferred(bytes.remaining());
          int read = file.current().read(offset, bytes.slice(bytes.position(), length));
          bytes.position(bytes.position() + Math.max(0, read));
          return read;
        });
  }

  /**
   * Writes at an offset, or at the end of the file in append mode. Forces the written range if the
   * channel was opened for that.
   */
  int write(Mount user, FileNode file, String path, ByteBuffer bytes, long offset, OpenMode mode)
      throws IOException {
    int length = bytes.remaining();
    long expected = mode.appends() ? size(user, file) : offset;
    Operation operation = new Operation(Operation.Kind.WRITE, path, expected, length);
    long end =
        step(
            user,
            operation,
            failure -> {
              long at = mode.appends() ? file.current().size() : offset;
              return at + writeNow(file, bytes, at, failure);
            });
    int written = length - bytes.remaining();
    if (mode.forces()) {
      Operation force = Operation.of(Operation.Kind.FORCE, path);
      step(user, force, failure -> forceNow(file, end - written, end, failure));
    }
    return written;
  }

  private int writeNow(FileNode file, ByteBuffer bytes, long offset, @Nullable IOException failure)
      throws IOException {
    int torn = faults.tornWrite();
    if (failure instanceof TornWriteException tear) {
      torn = tear.bytes();
    } else if (failure != null) {
      throw failure;
    }
    int allowed =
        torn < 0 ? faults.transferred(bytes.remaining()) : Math.min(bytes.remaining(), torn);
    allowed = Math.min(allowed, room(file, offset, allowed));
    ByteBuffer part = bytes.slice(bytes.position(), allowed);
    bytes.position(bytes.position() + allowed);
    long delta = faults.takeMisdirection();
    if (!faults.takeLostWrite()) {
      tree.write(file, part, Math.max(0, offset + delta));
    }
    if (torn >= 0) {
      throw failure != null ? failure : new IOException("injected failure of a disk write");
    }
    return allowed;
  }

  /** Returns how many of the bytes fit. */
  private int room(FileNode file, long offset, int wanted) throws IOException {
    if (offset > FileNode.LARGEST - wanted) {
      throw new IOException("File too large");
    }
    long free = faults.free(tree.used());
    if (free == Long.MAX_VALUE) {
      return wanted;
    }
    long room = Math.max(0, file.current().size() - offset) + free;
    if (wanted > 0 && room == 0) {
      throw new IOException("No space left on device");
    }
    return (int) Math.min(wanted, room);
  }

  void truncate(Mount user, FileNode file, String path, long size) throws IOException {
    Operation operation = new Operation(Operation.Kind.TRUNCATE, path, size, 0);
    perform(
        user,
        operation,
        () -> {
          if (size < file.current().size()) {
            tree.truncate(file, size);
          }
          return true; // no caller needs a result
        });
  }

  void force(Mount user, Node node, String path) throws IOException {
    Operation.Kind kind =
        node instanceof FileNode ? Operation.Kind.FORCE : Operation.Kind.FORCE_DIRECTORY;
    step(user, Operation.of(kind, path), failure -> forceNow(node, failure));
  }

  private Void forceNow(Node node, @Nullable IOException failure) throws IOException {
    boolean fails = faults.forceFails();
    if (fails || failure != null) {
      if (node instanceof FileNode file) {
        file.failForce();
      }
      throw failure != null ? failure : new IOException("injected failure of an fsync");
    }
    if (node instanceof FileNode file) {
      file.force();
    } else {
      checkHas(DiskFeature.SYNC_DIRECTORY, () -> new IOException("cannot sync a directory"));
      tree.force((DirectoryNode) node);
    }
    return null;
  }

  /** Forces a range of a file, and its size. */
  private Void forceNow(FileNode file, long from, long to, @Nullable IOException failure)
      throws IOException {
    List<FileChange> others = file.setAside(from, to);
    try {
      return forceNow(file, failure);
    } finally {
      file.putBack(others);
    }
  }

  synchronized long free() {
    return faults.free(tree.used());
  }

  synchronized long size(Mount user, Node node) throws IOException {
    return attributesOf(user, node).size();
  }

  synchronized Attributes attributes(Mount user, List<String> path) throws IOException {
    user.driver();
    return attributesOf(user, tree.get(path));
  }

  private static Attributes attributesOf(Mount user, Node node) throws IOException {
    user.driver();
    return Attributes.of(node);
  }

  List<String> list(Mount user, List<String> path) throws IOException {
    return perform(
        user,
        Operation.of(Operation.Kind.LIST, Tree.text(path)),
        () -> new ArrayList<>(tree.directory(path).current().keySet()));
  }

  void createDirectory(Mount user, List<String> path) throws IOException {
    change(user, Operation.Kind.CREATE_DIRECTORY, path, () -> tree.createDirectory(path));
  }

  void delete(Mount user, List<String> path) throws IOException {
    change(
        user,
        Operation.Kind.DELETE,
        path,
        () -> {
          checkRemovable(user, path);
          tree.delete(path);
        });
  }

  void rename(Mount user, List<String> source, List<String> target) throws IOException {
    change(
        user,
        Operation.Kind.RENAME,
        target,
        () -> {
          checkRemovable(user, source);
          checkRemovable(user, target);
          tree.rename(source, target);
        });
  }

  private interface Change {
    void make() throws IOException;
  }

  private void change(Mount user, Operation.Kind kind, List<String> path, Change change)
      throws IOException {
    perform(
        user,
        Operation.of(kind, Tree.text(path)),
        () -> {
          change.make();
          return true; // no caller needs a result
        });
  }

  FileLock lock(Mount user, String path, RegionLock lock) throws IOException {
    return perform(
        user,
        Operation.of(Operation.Kind.LOCK, path),
        () -> {
          checkHas(DiskFeature.LOCK_FILE, () -> new IOException("No locks available"));
          user.lock(lock);
          return lock;
        });
  }
}
