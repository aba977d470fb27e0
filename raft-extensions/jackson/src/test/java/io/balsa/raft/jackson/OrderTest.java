package io.balsa.raft.jackson;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonValue;
import io.balsa.raft.RequestCodec;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedCollection;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A set or a map arrives sorted, unless its declared type promises an order. */
class OrderTest {
  private final LinkedHashSet<String> steps =
      new LinkedHashSet<>(List.of("reserve", "charge", "ship"));
  private final LinkedHashMap<String, Integer> scores = ranking(90, 10);

  private static <V> LinkedHashMap<String, V> ranking(V first, V second) {
    LinkedHashMap<String, V> ranking = new LinkedHashMap<>();
    ranking.put("zoe", first);
    ranking.put("ann", second);
    return ranking;
  }

  @Test
  void orderedTypesKeepTheirOrder() {
    assertKept(Jackson2Samples.ordered("reserve", "charge", "ship"));
    record Others(SequencedCollection<String> steps, SequencedMap<String, Integer> scores) {}
    TreeMap<String, Integer> reversed = new TreeMap<>(Comparator.reverseOrder());
    reversed.putAll(scores);
    assertKept(new Others(steps, reversed));
    assertKept(new Others(steps.reversed(), ranking(1, 2).reversed().reversed()));
    assertKept(new Others(scores.sequencedKeySet(), reversed.reversed()));
  }

  sealed interface Maybe<T> {}

  record Some<T>(T value) implements Maybe<T> {}

  record Steps(@JsonValue LinkedHashSet<String> names) {}

  @Test
  void keepsTheOrderAtAnyDepth() {
    record Deep(
        List<LinkedHashSet<String>> list,
        Optional<SequencedSet<String>> optional,
        Some<SequencedMap<String, Integer>> generic,
        Maybe<SequencedSet<String>> sealed,
        Collection<SequencedSet<String>> view,
        Set<SequencedSet<String>> set,
        List<Steps> values) {}
    assertKept(
        new Deep(
            List.of(steps),
            Optional.of(steps),
            new Some<>(scores),
            new Some<>(steps),
            new TreeMap<Integer, SequencedSet<String>>(Map.of(1, steps)).values(),
            Set.of(steps),
            List.of(new Steps(steps))));
    assertKept(new Steps(steps));
  }

  @Test
  void otherTypesAreSortedAlsoAroundAndWithinAnOrderedOne() {
    record Mixed(
        Map<String, SequencedSet<String>> outer,
        SequencedMap<String, Set<String>> inner,
        Collection<String> any,
        Set<String> keys) {}
    assertArrivesAs(
        new Mixed(ranking(steps, null), ranking(steps, null), steps, scores.keySet()),
        "Mixed[outer={ann=null, zoe=[reserve, charge, ship]},"
            + " inner={zoe=[charge, reserve, ship], ann=null},"
            + " any=[charge, reserve, ship], keys=[ann, zoe]]");
  }

  /** All releases must schedule the same bytes, also in a replay. */
  @Test
  void commandOfATimerIsSorted() {
    record Order(SequencedSet<String> steps, LinkedHashMap<String, Integer> scores) {}
    assertThat(JsonCodec.of(Order.class, Void.class).encode(new Order(steps, scores)))
        .asString(UTF_8)
        .isEqualTo(
            """
            Order {"steps":["charge","reserve","ship"],"scores":{"ann":10,"zoe":90}}\
            """);
  }

  private static void assertKept(Record value) {
    assertArrivesAs(value, value.toString());
  }

  /** Checks the command and the result, each on its own. */
  @SuppressWarnings("unchecked")
  private static <T> void assertArrivesAs(T value, String expected) {
    Class<T> type = (Class<T>) value.getClass();
    RequestCodec<T, T> codec = JsonCodec.of(type, type);
    T result =
        codec
            .send(
                value,
                bytes ->
                    completedFuture(
                        codec.execute(
                            bytes,
                            command -> {
                              assertThat(command).hasToString(expected);
                              return value;
                            })))
            .join();
    assertThat(result).hasToString(expected);
  }
}
