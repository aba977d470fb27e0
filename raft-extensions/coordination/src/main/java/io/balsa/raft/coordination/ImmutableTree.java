package io.balsa.raft.coordination;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/**
 * An immutable sorted map, for the state of a {@link io.balsa.raft.StateMachine}: to capture a
 * snapshot, the state machine only keeps a reference to the map. Adding or removing a key returns a
 * new map, which shares all nodes with the old one except those on the path to the change.
 *
 * <pre>
 *        d                       d'          adding f creates d', g' and f;
 *      /   \                   /   \         both trees share h, b and the nodes
 *    b       g      ⇨        b       g'      below b
 *   / \       \             / \     /  \
 *  a   c       h           a   c   f    h
 * </pre>
 *
 * <ul>
 *   <li>Keys ascend from left to right.
 *   <li>No sibling is heavier than three times the other. So a tree of a million keys is at most
 *       about 40 nodes high, for any order of insertion.
 * </ul>
 *
 * @param <K> the type of keys
 * @param <V> the type of values, which must not change
 */
final class ImmutableTree<K extends Comparable<K>, V> implements Iterable<Map.Entry<K, V>> {
  // The two ratios are proven in Hirai and Yamamoto, "Balancing weight-balanced trees".
  static final int MAX_RATIO = 3;
  private static final int ROTATION_RATIO = 2;

  private static final ImmutableTree<?, ?> EMPTY = new ImmutableTree<String, Object>(null);

  private final @Nullable Node<K, V> root;

  /** A key with its value and its subtrees; null is the empty tree. */
  record Node<K, V>(K key, V value, @Nullable Node<K, V> left, @Nullable Node<K, V> right, int size)
      implements Map.Entry<K, V> {
    Node(K key, V value, @Nullable Node<K, V> left, @Nullable Node<K, V> right) {
      this(key, value, left, right, count(left) + 1 + count(right));
    }

    Node<K, V> with(@Nullable Node<K, V> newLeft, @Nullable Node<K, V> newRight) {
      return new Node<>(key, value, newLeft, newRight);
    }

    @Override
    public K getKey() {
      return key;
    }

    @Override
    public V getValue() {
      return value;
    }

    @Override
    public V setValue(V newValue) {
      throw new UnsupportedOperationException("this map is immutable; use with(key, value)");
    }
  }

  /**
   * Supplies entries with ascending keys, for example from a snapshot.
   *
   * @param <K> the type of keys
   * @param <V> the type of values
   */
  @FunctionalInterface
  interface Source<K, V> {

    /**
     * Returns the next entry.
     *
     * @return the entry, whose key is greater than the previous one
     * @throws IOException if the entry cannot be read
     */
    Map.Entry<K, V> next() throws IOException;
  }

  private ImmutableTree(@Nullable Node<K, V> root) {
    this.root = root;
  }

  /**
   * Returns an empty map.
   *
   * @param <K> the type of keys
   * @param <V> the type of values
   * @return the map
   */
  @SuppressWarnings("unchecked") // contains neither keys nor values
  static <K extends Comparable<K>, V> ImmutableTree<K, V> empty() {
    return (ImmutableTree<K, V>) EMPTY;
  }

  /**
   * Creates a map from sorted entries.
   *
   * @param count the number of entries
   * @param source called once for each entry
   * @param <K> the type of keys
   * @param <V> the type of values
   * @return the map
   * @throws IOException if {@code source} throws it
   */
  static <K extends Comparable<K>, V> ImmutableTree<K, V> of(int count, Source<K, V> source)
      throws IOException {
    return new ImmutableTree<>(build(count, source));
  }

  private static <K, V> @Nullable Node<K, V> build(int count, Source<K, V> source)
      throws IOException {
    if (count == 0) {
      return null;
    }
    int before = (count - 1) / 2;
    Node<K, V> left = build(before, source);
    Map.Entry<K, V> middle = source.next();
    Node<K, V> right = build(count - 1 - before, source);
    return new Node<>(middle.getKey(), middle.getValue(), left, right);
  }

  /**
   * Returns the number of keys.
   *
   * @return the size
   */
  int size() {
    return count(root);
  }

  /**
   * Returns the value of a key.
   *
   * @param key the key
   * @return the value, or null if the map does not contain the key
   */
  @Nullable V get(K key) {
    return find(root, key);
  }

  private static <K extends Comparable<K>, V> @Nullable V find(@Nullable Node<K, V> root, K key) {
    Node<K, V> node = root;
    while (node != null) {
      int order = key.compareTo(node.key);
      if (order == 0) {
        return node.value;
      }
      node = order < 0 ? node.left : node.right;
    }
    return null;
  }

  /** Returns the entry with the lowest key. The map must not be empty. */
  Map.Entry<K, V> first() {
    return iterator().next();
  }

  /**
   * Adds a key, or replaces its value.
   *
   * @param key the key
   * @param value the new value
   * @return a map with the change; this map keeps its content
   */
  ImmutableTree<K, V> with(K key, V value) {
    return new ImmutableTree<>(put(root, key, value));
  }

  private static <K extends Comparable<K>, V> Node<K, V> put(
      @Nullable Node<K, V> node, K key, V value) {
    if (node == null) {
      return new Node<>(key, value, null, null);
    }
    int order = key.compareTo(node.key);
    if (order < 0) {
      return balanced(node, put(node.left, key, value), node.right);
    } else if (order > 0) {
      return balanced(node, node.left, put(node.right, key, value));
    }
    return new Node<>(key, value, node.left, node.right);
  }

  /**
   * Removes a key.
   *
   * @param key the key, which may be absent
   * @return a map without the key; this map keeps its content
   */
  ImmutableTree<K, V> without(K key) {
    return new ImmutableTree<>(remove(root, key));
  }

  private static <K extends Comparable<K>, V> @Nullable Node<K, V> remove(
      @Nullable Node<K, V> node, K key) {
    if (node == null) {
      return null;
    }
    int order = key.compareTo(node.key);
    if (order < 0) {
      return balanced(node, remove(node.left, key), node.right);
    } else if (order > 0) {
      return balanced(node, node.left, remove(node.right, key));
    }
    return join(node.left, node.right);
  }

  /** Joins the subtrees of a removed node, below the next larger key. */
  private static <K, V> @Nullable Node<K, V> join(
      @Nullable Node<K, V> left, @Nullable Node<K, V> right) {
    if (right == null) {
      return left;
    }
    Node<K, V> first = right;
    while (first.left != null) {
      first = first.left;
    }
    return balanced(first, left, withoutFirst(right));
  }

  private static <K, V> @Nullable Node<K, V> withoutFirst(Node<K, V> node) {
    return node.left == null ? node.right : balanced(node, withoutFirst(node.left), node.right);
  }

  /** Replaces the subtrees of a node, one of which has gained or lost one key. */
  private static <K, V> Node<K, V> balanced(
      Node<K, V> node, @Nullable Node<K, V> left, @Nullable Node<K, V> right) {
    if (right != null && weight(right) > MAX_RATIO * weight(left)) {
      boolean single = weight(right.left) < ROTATION_RATIO * weight(right.right);
      return rotatedLeft(node.with(left, single ? right : rotatedRight(right)));
    } else if (left != null && weight(left) > MAX_RATIO * weight(right)) {
      boolean single = weight(left.right) < ROTATION_RATIO * weight(left.left);
      return rotatedRight(node.with(single ? left : rotatedLeft(left), right));
    }
    return node.with(left, right);
  }

  private static <K, V> Node<K, V> rotatedLeft(Node<K, V> node) {
    Node<K, V> top = requireNonNull(node.right);
    return top.with(node.with(node.left, top.left), top.right);
  }

  private static <K, V> Node<K, V> rotatedRight(Node<K, V> node) {
    Node<K, V> top = requireNonNull(node.left);
    return top.with(top.left, node.with(top.right, node.right));
  }

  private static int count(@Nullable Node<?, ?> node) {
    return node == null ? 0 : node.size;
  }

  private static long weight(@Nullable Node<?, ?> node) {
    return count(node) + 1L;
  }

  /** Iterates over the keys in ascending order. */
  @Override
  public Iterator<Map.Entry<K, V>> iterator() {
    Ascending<K, V> all = new Ascending<>();
    all.descend(root);
    return all;
  }

  /** Iterates in ascending order over the keys that are not lower than the given one. */
  Iterable<Map.Entry<K, V>> from(K lowest) {
    return () -> {
      Ascending<K, V> rest = new Ascending<>();
      for (Node<K, V> node = root; node != null; ) {
        if (node.key.compareTo(lowest) < 0) {
          node = node.right;
        } else {
          rest.path.push(node);
          node = node.left;
        }
      }
      return rest;
    };
  }

  /**
   * The path contains the nodes that are still to be returned, and whose left subtrees are done.
   */
  private static final class Ascending<K, V> implements Iterator<Map.Entry<K, V>> {
    private final Deque<Node<K, V>> path = new ArrayDeque<>();

    private void descend(@Nullable Node<K, V> from) {
      for (Node<K, V> node = from; node != null; node = node.left) {
        path.push(node);
      }
    }

    @Override
    public boolean hasNext() {
      return !path.isEmpty();
    }

    @Override
    public Map.Entry<K, V> next() {
      if (path.isEmpty()) {
        throw new NoSuchElementException();
      }
      Node<K, V> node = path.pop();
      descend(node.right);
      return node;
    }
  }
}
