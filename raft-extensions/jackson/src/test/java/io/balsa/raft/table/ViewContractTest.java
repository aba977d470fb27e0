package io.balsa.raft.table;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.testing.NavigableMapTestSuiteBuilder;
import com.google.common.collect.testing.TestStringSortedMapGenerator;
import com.google.common.collect.testing.features.CollectionFeature;
import com.google.common.collect.testing.features.CollectionSize;
import com.google.common.collect.testing.features.MapFeature;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.stream.Stream;
import junit.framework.TestFailure;
import junit.framework.TestResult;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs Guava's tests of a read-only {@code NavigableMap}, which include all derived views. */
@Tag("slow")
class ViewContractTest {
  private static final class Views extends TestStringSortedMapGenerator {
    @Override
    protected SortedMap<String, String> create(Map.Entry<String, String>[] entries) {
      Scripted machine = new Scripted();
      Table<String, String> table = machine.table("t", String.class, String.class);
      machine.command(() -> {
        for (Map.Entry<String, String> entry : entries) { // the suite expects these exceptions
          table.put(
              Objects.requireNonNull(entry.getKey()), Objects.requireNonNull(entry.getValue()));
        }
      });
      return table.view();
    }
  }

  @Test
  void viewIsAnUnmodifiableNavigableMap() {
    TestResult result = new TestResult();
    NavigableMapTestSuiteBuilder.using(new Views())
        .named("view")
        .withFeatures(
            CollectionSize.ANY, CollectionFeature.KNOWN_ORDER, MapFeature.ALLOWS_ANY_NULL_QUERIES)
        .createTestSuite()
        .run(result);

    assertThat(
            Stream.concat(
                    Collections.list(result.failures()).stream(),
                    Collections.list(result.errors()).stream())
                .limit(10)
                .map(TestFailure::toString))
        .isEmpty();
    assertThat(result.runCount()).isGreaterThan(10_000);
  }
}
