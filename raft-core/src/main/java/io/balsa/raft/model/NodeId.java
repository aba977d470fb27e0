package io.balsa.raft.model;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The id of a node, unique in its cluster. A {@link Member} has the address of a node, which is
 * independent of the id.
 *
 * <p>An id has 1 to 64 characters: letters, digits, {@code .}, {@code _} and {@code -}.
 *
 * @param value the id as given by the user
 */
public record NodeId(String value) implements Comparable<NodeId> {
  private static final Pattern VALID = Pattern.compile("[a-zA-Z0-9._-]{1,64}");

  /**
   * Creates a node id after checking its characters and its length.
   *
   * @throws IllegalArgumentException if the id is empty, too long or contains another character
   */
  public NodeId {
    check("node id", value);
    value = value.intern(); // each group of a host has its own ids, and each message compares them
  }

  /**
   * Returns the name of a group after checking it by the rules for a node id.
   *
   * @hidden
   */
  @Unstable
  public static String checkGroup(String name) {
    check("group name", name);
    return name.intern();
  }

  private static void check(String kind, String name) {
    if (!VALID.matcher(name).matches()) {
      throw new IllegalArgumentException(
          kind + " must have 1 to 64 letters, digits, '.', '_' or '-': \"" + name + "\"");
    }
  }

  // The generated methods are slow until they are compiled, and each message needs them.
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof NodeId id && value.equals(id.value);
  }

  @Override
  public int hashCode() {
    return value.hashCode();
  }

  @Override
  public int compareTo(NodeId other) {
    return value.compareTo(other.value);
  }

  @Override
  public String toString() {
    return value;
  }
}
