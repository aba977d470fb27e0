package io.balsa.raft.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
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
      assertThat(tree.invariantsHold()).as("after %d operations", i + 1).isTrue();
      if (i % 100 == 0) {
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
      assertThat(ascending.invariantsHold()).isTrue();
      assertThat(descending.invariantsHold()).isTrue();
    }
    for (int i = 0; i < 1_000; i++) {
      ascending = ascending.without(i);
      assertThat(ascending.invariantsHold()).isTrue();
    }
    assertThat(ascending.size()).isZero();
  }

  @Test
  void buildsBalancedTreeFromSortedKeys() throws IOException {
    for (int count = 0; count < 200; count++) {
      int[] next = {0};
      ImmutableTree<Integer, Integer> tree =
          ImmutableTree.of(count, () -> Map.entry(next[0], 2 * next[0]++));
      assertThat(tree.invariantsHold()).isTrue();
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
    List<Integer> byPosition = new ArrayList<>();
    for (int i = 0; i < tree.size(); i++) {
      byPosition.add(tree.at(i).getKey());
    }
    assertThat(byPosition).isEqualTo(List.copyOf(content.keySet()));
    assertThat(new ArrayList<>(content.keySet())).as("in ascending order").isSorted();
    return content;
  }
}
