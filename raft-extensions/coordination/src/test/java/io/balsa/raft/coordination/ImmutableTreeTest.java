package io.balsa.raft.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.coordination.ImmutableTree.Node;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the tree with a {@link TreeMap}. */
class ImmutableTreeTest {
  private static final int OPERATIONS = 3_000;

  /** An old version of the tree with its expected content. */
  private record Version(ImmutableTree<Integer, Integer> tree, Map<Integer, Integer> content) {}

  @ParameterizedTest
  @ValueSource(ints = {3, 40, 1_000, 1_000_000})
  void matchesTreeMapAndKeepsOldVersions(int keys) {
    RandomGenerator random = new SplittableRandom(keys);
    ImmutableTree<Integer, Integer> tree = ImmutableTree.empty();
    Map<Integer, Integer> expected = new TreeMap<>();
    List<Version> versions = new ArrayList<>();
    for (int i = 0; i < OPERATIONS; i++) {
      int key = random.nextInt(keys);
      // Alternates between growth and decline, to cover all rotations.
      if (random.nextInt(10) < (i / 500 % 2 == 0 ? 8 : 3)) {
        tree = tree.with(key, i);
        expected.put(key, i);
      } else {
        tree = tree.without(key);
        expected.remove(key);
      }
      assertThat(tree.get(key)).isEqualTo(expected.get(key));
      assertThat(tree.size()).isEqualTo(expected.size());
      assertThat(invariantsHold(tree)).as("after %d operations", i + 1).isTrue();
      if (i % 100 == 0) {
        assertThat(tree.from(key))
            .extracting(Map.Entry::getKey)
            .containsExactlyElementsOf(new TreeMap<>(expected).tailMap(key).keySet());
        versions.add(new Version(tree, new TreeMap<>(expected)));
      }
    }
    versions.add(new Version(tree, expected));
    versions.forEach(v -> assertThat(content(v.tree)).isEqualTo(v.content));
  }

  @Test
  void staysBalancedWithSortedKeys() {
    ImmutableTree<Integer, Integer> ascending = ImmutableTree.empty();
    ImmutableTree<Integer, Integer> descending = ImmutableTree.empty();
    for (int i = 0; i < 1_000; i++) {
      ascending = ascending.with(i, i);
      descending = descending.with(-i, i);
      assertThat(invariantsHold(ascending)).isTrue();
      assertThat(invariantsHold(descending)).isTrue();
    }
    for (int i = 0; i < 1_000; i++) {
      ascending = ascending.without(i);
      assertThat(invariantsHold(ascending)).isTrue();
    }
    assertThat(ascending.size()).isZero();
  }

  @Test
  void buildsBalancedTreeFromSortedKeys() throws IOException {
    for (int count = 0; count < 200; count++) {
      int[] next = {0};
      ImmutableTree<Integer, Integer> tree =
          ImmutableTree.of(count, () -> Map.entry(next[0], 2 * next[0]++));
      assertThat(invariantsHold(tree)).isTrue();
      assertThat(tree.size()).isEqualTo(count);
      assertThat(content(tree)).hasSize(count).allSatisfy((k, v) -> assertThat(v).isEqualTo(2 * k));
    }
  }

  @Test
  void removingMissingKeyChangesNothing() {
    ImmutableTree<Integer, Integer> tree = ImmutableTree.<Integer, Integer>empty().with(2, 2);
    assertThat(content(tree.without(1).without(3))).isEqualTo(Map.of(2, 2));
    assertThat(ImmutableTree.<Integer, Integer>empty().without(1).size()).isZero();
  }

  private static Map<Integer, Integer> content(ImmutableTree<Integer, Integer> tree) {
    Map<Integer, Integer> content = new LinkedHashMap<>();
    tree.forEach(entry -> content.put(entry.getKey(), entry.getValue()));
    if (tree.size() > 0) {
      assertThat(tree.first().getKey()).isEqualTo(Collections.min(content.keySet()));
    }
    assertThat(new ArrayList<>(content.keySet())).as("in ascending order").isSorted();
    return content;
  }

  /** Returns whether keys ascend, sizes are correct and siblings are balanced. */
  private static boolean invariantsHold(ImmutableTree<Integer, Integer> tree) {
    long before = Long.MIN_VALUE;
    for (Map.Entry<Integer, Integer> entry : tree) {
      Node<Integer, Integer> node = (Node<Integer, Integer>) entry;
      long left = weight(node.left());
      long right = weight(node.right());
      if (node.key() <= before
          || weight(node) != left + right
          || Math.max(left, right) > ImmutableTree.MAX_RATIO * Math.min(left, right)) {
        return false;
      }
      before = node.key();
    }
    return true;
  }

  private static long weight(Node<?, ?> node) {
    return node == null ? 1 : node.size() + 1L;
  }
}
