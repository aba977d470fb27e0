package io.balsa.raft.testkit.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The files and directories of a disk, with their current and durable names.
 *
 * <ul>
 *   <li>The durable names are the current names before the unforced changes.
 *   <li>A rename between two directories is one change. Forcing either directory makes it durable,
 *       together with all earlier changes in both.
 *   <li>Very old changes are written back, and so are removals if the removed files take much
 *       memory.
 *   <li>Paths are normalized lists of names.
 * </ul>
 */
final class Tree {
  private static final int MOST_UNFORCED = 4096;
  private static final long MOST_FREED = 16 << 20;

  private DirectoryNode root;
  private final List<NameChange> unforced = new ArrayList<>();
  private long sequence;

  /** The size of all files that have a name, in bytes. */
  private long used;

  Tree() {
    root = new DirectoryNode(next());
  }

  private long next() {
    return ++sequence;
  }

  Tree copy() {
    Tree copy = new Tree();
    copy.sequence = sequence;
    copy.used = used;
    Map<Node, Node> copies = new IdentityHashMap<>();
    copy.root = (DirectoryNode) copy(root, copies);
    for (NameChange c : unforced) {
      copy.unforced.add(
          new NameChange(
              c.sequence(),
              copy(c.node(), copies),
              c.from() == null ? null : (DirectoryNode) copy(c.from(), copies),
              c.to() == null ? null : (DirectoryNode) copy(c.to(), copies),
              c.name(),
              c.freed()));
    }
    return copy;
  }

  private static Node copy(Node node, Map<Node, Node> copies) {
    Node known = copies.get(node);
    if (known != null) {
      return known;
    }
    if (node instanceof FileNode file) {
      FileNode copy = file.copy();
      copies.put(node, copy);
      return copy;
    }
    DirectoryNode directory = (DirectoryNode) node;
    DirectoryNode copy = new DirectoryNode(directory.id());
    copies.put(node, copy);
    directory.current().forEach((name, child) -> copy.current().put(name, copy(child, copies)));
    directory.durable().forEach((name, child) -> copy(child, copies).placeDurably(copy, name));
    return copy;
  }

  long used() {
    return used;
  }

  List<NameChange> unforcedNames() {
    return unforced;
  }

  /** Returns the node at a path, or null if there is none. */
  @Nullable Node find(List<String> path) {
    Node node = root;
    for (String name : path) {
      node = node instanceof DirectoryNode directory ? directory.current().get(name) : null;
    }
    return node;
  }

  Node get(List<String> path) throws NoSuchFileException {
    Node node = find(path);
    if (node == null) {
      throw new NoSuchFileException(text(path));
    }
    return node;
  }

  static String text(List<String> path) {
    return "/" + String.join("/", path);
  }

  DirectoryNode directory(List<String> path) throws IOException {
    if (get(path) instanceof DirectoryNode directory) {
      return directory;
    }
    throw new NotDirectoryException(text(path));
  }

  private DirectoryNode parent(List<String> path) throws IOException {
    if (path.isEmpty()) {
      throw new IOException("/: cannot create, move or remove the root");
    }
    return directory(path.subList(0, path.size() - 1));
  }

  private static String name(List<String> path) {
    return path.getLast();
  }

  FileNode createFile(List<String> path) throws IOException {
    FileNode file = new FileNode(next());
    create(path, file);
    file.name(true);
    return file;
  }

  void createDirectory(List<String> path) throws IOException {
    create(path, new DirectoryNode(next()));
  }

  private void create(List<String> path, Node node) throws IOException {
    if (find(path) != null) {
      throw new FileAlreadyExistsException(text(path));
    }
    DirectoryNode parent = parent(path);
    parent.current().put(name(path), node);
    add(node, null, parent, name(path), 0);
  }

  private void add(
      Node node,
      @Nullable DirectoryNode from,
      @Nullable DirectoryNode to,
      @Nullable String name,
      long freed) {
    while (unforced.size() == MOST_UNFORCED || freed() > MOST_FREED) {
      unforced.remove(0).applyDurably();
    }
    unforced.add(new NameChange(next(), node, from, to, name, freed));
  }

  private long freed() {
    return unforced.stream().mapToLong(NameChange::freed).sum();
  }

  void delete(List<String> path) throws IOException {
    Node node = get(path);
    DirectoryNode parent = parent(path);
    checkEmpty(node, path);
    parent.current().remove(name(path));
    add(node, parent, null, null, forget(node));
  }

  private static void checkEmpty(Node node, List<String> path) throws IOException {
    if (node instanceof DirectoryNode directory && !directory.current().isEmpty()) {
      throw new DirectoryNotEmptyException(text(path));
    }
  }

  private static void checkSameKind(Node node, Node replaced, List<String> path)
      throws IOException {
    if (node instanceof FileNode != replaced instanceof FileNode) {
      String kind = replaced instanceof FileNode ? ": Not a directory" : ": Is a directory";
      throw new IOException(text(path) + kind);
    }
  }

  /** Marks a node as nameless and returns the freed bytes. */
  private long forget(Node node) {
    if (node instanceof FileNode file) {
      file.name(false);
      used -= file.current().size();
      return file.current().size();
    }
    return 0;
  }

  /** Replaces the node at the target path. */
  void rename(List<String> source, List<String> target) throws IOException {
    Node node = get(source);
    Node replaced = find(target);
    if (node == replaced) {
      return;
    }
    DirectoryNode from = parent(source);
    DirectoryNode to = parent(target);
    if (target.size() > source.size() && target.subList(0, source.size()).equals(source)) {
      throw new IOException(text(source) + " cannot be moved into itself");
    }
    long freed = 0;
    if (replaced != null) {
      checkSameKind(node, replaced, target);
      checkEmpty(replaced, target);
      freed = forget(replaced);
    }
    from.current().remove(name(source));
    to.current().put(name(target), node);
    add(node, from, to, name(target), freed);
  }

  /** Writes to a file, which grows as needed. The bytes count as used if the file has a name. */
  void write(FileNode file, ByteBuffer bytes, long offset) {
    long before = file.current().size();
    file.write(next(), offset, bytes);
    used += file.isNamed() ? file.current().size() - before : 0;
  }

  void truncate(FileNode file, long size) {
    used += file.isNamed() ? size - file.current().size() : 0;
    file.truncate(next(), size);
  }

  void truncateDurably(FileNode file, long size) {
    used += file.isNamed() ? size - file.current().size() : 0;
    file.corrupt(pages -> pages.resize(size));
  }

  /** Returns the file at a path given by a test. */
  FileNode file(String path) {
    if (find(MountedPath.split(path)) instanceof FileNode file) {
      return file;
    }
    throw new IllegalArgumentException("there is no file " + path + ", only " + files());
  }

  /** Returns the paths of all files, sorted. */
  List<String> files() {
    List<String> paths = new ArrayList<>();
    list(root, "/", paths);
    Collections.sort(paths);
    return paths;
  }

  private static void list(DirectoryNode directory, String path, List<String> paths) {
    directory
        .current()
        .forEach((name, child) -> {
          if (child instanceof DirectoryNode below) {
            list(below, path + name + "/", paths);
          } else {
            paths.add(path + name);
          }
        });
  }

  /** Makes the changes of a directory durable, and earlier changes that they depend on. */
  void force(DirectoryNode directory) {
    List<DirectoryNode> touched = new ArrayList<>(List.of(directory));
    List<NameChange> forced = new ArrayList<>();
    for (int i = unforced.size() - 1; i >= 0; i--) {
      NameChange change = unforced.get(i);
      if (change.touches(touched)) {
        forced.add(0, change);
        touched.add(change.from() == null ? directory : change.from());
        touched.add(change.to() == null ? directory : change.to());
      }
    }
    forced.forEach(NameChange::applyDurably);
    unforced.removeAll(forced);
  }

  /** Returns all files that can exist after a crash, in a fixed order. */
  Collection<FileNode> filesAfterCrash() {
    Map<Long, FileNode> files = new TreeMap<>();
    collect(root, files);
    unforced.forEach(change -> collect(change.node(), files));
    return files.values();
  }

  private static void collect(Node node, Map<Long, FileNode> files) {
    if (node instanceof FileNode file) {
      files.put(file.id(), file);
    } else {
      ((DirectoryNode) node).durable().values().forEach(child -> collect(child, files));
    }
  }

  /** Returns true if all changes are durable, so that a power cut would not lose any. */
  boolean isClean() {
    return unforced.isEmpty() && filesAfterCrash().stream().allMatch(FileNode::isClean);
  }

  /** Replaces the tree by the files that survived a power cut. */
  void crash(Survivors survivors) {
    for (NameChange change : unforced) {
      if (survivors.keeps(change)) {
        change.applyDurably();
      }
    }
    unforced.clear();
    used = 0;
    crash(root, survivors);
  }

  private void crash(DirectoryNode directory, Survivors survivors) {
    directory.current().clear();
    directory.current().putAll(directory.durable());
    for (Node child : directory.durable().values()) {
      if (child instanceof FileNode file) {
        file.crash(survivors);
        file.name(true);
        used += file.current().size();
      } else {
        crash((DirectoryNode) child, survivors);
      }
    }
  }

  /**
   * Returns a hash of all names and bytes: the durable ones, and the current ones if they differ.
   */
  long fingerprint() {
    ContentHash fingerprint = new ContentHash();
    add(root, true, fingerprint);
    if (!isClean()) {
      add(root, false, fingerprint);
    }
    return fingerprint.value();
  }

  private static void add(Node node, boolean durable, ContentHash fingerprint) {
    if (node instanceof FileNode file) {
      (durable ? file.durable() : file.current()).addTo(fingerprint);
      return;
    }
    DirectoryNode directory = (DirectoryNode) node;
    Map<String, Node> children = durable ? directory.durable() : directory.current();
    fingerprint.add(-children.size() - 1L);
    children.forEach((name, child) -> {
      fingerprint.add(name.getBytes(StandardCharsets.UTF_8));
      add(child, durable, fingerprint);
    });
  }
}
