package io.balsa.raft.testkit.disk;

import static java.util.Objects.requireNonNull;

import org.jspecify.annotations.Nullable;

/**
 * An unforced creation, rename or removal of a file or directory. After a power cut it has happened
 * completely or not at all.
 *
 * @param sequence its position among all changes of the disk
 * @param node the file or directory
 * @param from the previous directory, or null after a creation
 * @param to the new directory, or null after a removal
 * @param name the name in the new directory
 * @param freed the size of the removed or replaced file, in bytes
 */
record NameChange(
    long sequence,
    Node node,
    @Nullable DirectoryNode from,
    @Nullable DirectoryNode to,
    @Nullable String name,
    long freed) {
  boolean touches(Iterable<DirectoryNode> directories) {
    for (DirectoryNode directory : directories) {
      if (from == directory || to == directory) {
        return true;
      }
    }
    return false;
  }

  void applyDurably() {
    if (to == null) {
      node.removeDurably();
    } else {
      node.placeDurably(to, requireNonNull(name));
    }
  }
}
