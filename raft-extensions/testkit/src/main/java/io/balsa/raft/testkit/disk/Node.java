package io.balsa.raft.testkit.disk;

import org.jspecify.annotations.Nullable;

/**
 * A file or directory, independent of its name.
 *
 * <ul>
 *   <li>It has at most one durable name.
 * </ul>
 */
abstract class Node {
  private final long id;
  private @Nullable DirectoryNode durableParent;
  private @Nullable String durableName;

  Node(long id) {
    this.id = id;
  }

  long id() {
    return id;
  }

  /** Replaces its durable name. Another node with the new name loses it. */
  void placeDurably(DirectoryNode parent, String name) {
    removeDurably();
    Node replaced = parent.durable().put(name, this);
    if (replaced != null) {
      replaced.durableParent = null;
    }
    durableParent = parent;
    durableName = name;
  }

  void removeDurably() {
    if (durableParent != null) {
      durableParent.durable().remove(durableName);
      durableParent = null;
    }
  }
}
