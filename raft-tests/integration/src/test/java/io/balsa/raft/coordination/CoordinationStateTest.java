package io.balsa.raft.coordination;

import static io.balsa.raft.coordination.MapTable.ABSENT;
import static io.balsa.raft.coordination.MapTable.ANY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.balsa.raft.NotExecutedException;
import io.balsa.raft.Session;
import io.balsa.raft.coordination.CoordinationCommand.Acquire;
import io.balsa.raft.coordination.CoordinationCommand.Add;
import io.balsa.raft.coordination.CoordinationCommand.Change;
import io.balsa.raft.coordination.CoordinationCommand.Release;
import io.balsa.raft.coordination.CoordinationCommand.Write;
import io.balsa.raft.coordination.CoordinationResult.Limit;
import io.balsa.raft.coordination.CoordinationResult.Status;
import io.balsa.raft.testkit.StateMachineDriver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The rules of the state machine, without a cluster. */
class CoordinationStateTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final CoordinationState state = new CoordinationState();
  private final StateMachineDriver<CoordinationState> driver = new StateMachineDriver<>(state);
  private final Session ann = driver.openSession();
  private final Session bob = driver.openSession();
  private final Session eve = driver.openSession();

  private static CoordinationResult execute(Session session, CoordinationCommand command) {
    return CoordinationCommand.CODEC.send(command, session::propose).join();
  }

  private static long acquire(Session session, String lock, int permits) {
    return execute(session, new Acquire(lock, permits, true)).value();
  }

  private static CoordinationResult put(Session session, String key, String value, long expected) {
    return execute(session, write(key, value, expected, Lifetime.UNLIMITED));
  }

  private static Write write(String key, String value, long expected, Lifetime lifetime) {
    return new Write("m", List.of(new Change(key, value, expected, lifetime)));
  }

  private Map<String, String> entries() {
    Map<String, String> entries = new TreeMap<>();
    state.maps().entries("m").forEach(e -> entries.put(e.getKey(), e.getValue().value()));
    return entries;
  }

  /** Returns the whole state, in objects that can be compared. */
  static List<Object> content(CoordinationState state) {
    List<Object> content = new ArrayList<>();
    state
        .locks()
        .locks()
        .forEach(lock -> {
          ClaimQueue queue = lock.getValue();
          content.add(lock.getKey() + queue.permits());
          queue.holders().forEach(c -> content.add(Map.entry(c.getKey(), c.getValue())));
          queue.waiting().forEach(c -> content.add(Map.entry(c.getKey(), c.getValue())));
        });
    state
        .maps()
        .maps()
        .forEach(map -> {
          content.add(map.getKey());
          map.getValue().entries().forEach(e -> content.add(Map.entry(e.getKey(), e.getValue())));
        });
    state.counters().forEach(c -> content.add(Map.entry(c.getKey(), c.getValue())));
    return content;
  }

  @Test
  void lockPassesToTheNextClaimWithHigherToken() {
    long first = acquire(ann, "a", 1);
    assertThat(state.locks().awaitToken("a", first)).isEqualTo(first);
    CoordinationResult second = execute(bob, new Acquire("a", 1, true));
    long third = acquire(eve, "a", 1);
    assertThat(second.status()).isEqualTo(Status.WAITING);
    assertThat(state.locks().awaitToken("a", second.value())).isNull();
    execute(bob, new Release("a", first, 0)); // of another session, so without effect
    assertThat(state.locks().awaitToken("a", second.value())).isNull();
    execute(ann, new Release("a", first, 0));
    assertThat(state.locks().awaitToken("a", first)).isZero();
    assertThat(state.locks().awaitToken("a", second.value())).isGreaterThan(third);
    assertThat(state.locks().awaitToken("a", third)).isNull();
  }

  @Test
  void tokensRiseAfterTheLockWasFree() {
    long first = acquire(ann, "a", 1);
    long token = state.locks().awaitToken("a", first);
    execute(ann, new Release("a", first, 0));
    assertThat(content(state)).isEmpty();
    long second = acquire(bob, "a", 1);
    assertThat(state.locks().awaitToken("a", second)).isGreaterThan(token).isEqualTo(second);
  }

  @Test
  void claimThatLeavesTheQueueGetsNoLock() {
    long first = acquire(ann, "a", 1);
    long second = acquire(bob, "a", 1);
    long third = acquire(eve, "a", 1);
    execute(bob, new Release("a", second, 0));
    execute(ann, new Release("a", first, 0));
    assertThat(state.locks().awaitToken("a", second)).isZero();
    assertThat(state.locks().awaitToken("a", third)).isPositive();
  }

  @Test
  void latestNumberOfPermitsApplies() {
    long first = acquire(ann, "s", 2);
    long second = acquire(ann, "s", 2);
    long third = acquire(bob, "s", 1);
    execute(ann, new Release("s", first, 0));
    assertThat(state.locks().awaitToken("s", third)).as("one permit, one holder").isNull();
    long fourth = acquire(eve, "s", 3);
    assertThat(List.of(second, third, fourth))
        .allSatisfy(claim -> assertThat(state.locks().awaitToken("s", claim)).isPositive());
  }

  @Test
  void endOfSessionEndsItsClaimsAndEntries() {
    acquire(ann, "a", 1);
    acquire(ann, "a", 1);
    long next = acquire(bob, "a", 1);
    execute(ann, write("ann", "here", ANY, Lifetime.ofProcess()));
    execute(bob, write("bob", "here", ANY, Lifetime.ofProcess()));
    ann.close();
    assertThat(state.locks().awaitToken("a", next)).isPositive();
    assertThat(entries()).isEqualTo(Map.of("bob", "here"));
    bob.close();
    assertThat(content(state)).isEmpty();
  }

  @Test
  void writesOnlyTheExpectedVersion() {
    assertThat(put(ann, "k", "1", 5).status()).isEqualTo(Status.CONFLICT);
    long first = put(ann, "k", "1", ABSENT).value();
    assertThat(put(bob, "k", "2", ABSENT))
        .isEqualTo(new CoordinationResult(Status.CONFLICT, first));
    long second = put(bob, "k", "2", first).value();
    assertThat(second).isGreaterThan(first);
    assertThat(execute(ann, write("k", null, first, Lifetime.UNLIMITED)).status())
        .isEqualTo(Status.CONFLICT);
    assertThat(entries()).isEqualTo(Map.of("k", "2"));
    execute(ann, write("k", null, ANY, Lifetime.UNLIMITED));
    assertThat(content(state)).isEmpty();
  }

  @Test
  void entriesEndAfterTheirLifetime() {
    execute(ann, write("a", "1", ANY, Lifetime.of(MINUTE)));
    execute(ann, write("b", "1", ANY, Lifetime.of(MINUTE.multipliedBy(2))));
    execute(ann, write("c", "1", ANY, Lifetime.of(MINUTE)));
    put(ann, "c", "2", ANY); // without an end
    driver.advance(MINUTE.minusMillis(1));
    assertThat(entries()).containsOnlyKeys("a", "b", "c");
    driver.advance(Duration.ofMillis(1));
    assertThat(entries()).isEqualTo(Map.of("b", "1", "c", "2"));
    driver.advance(MINUTE);
    assertThat(entries()).isEqualTo(Map.of("c", "2"));
  }

  @Tag("slow")
  @Test
  void fullMapsRefuseOnlyGrowth() {
    String large = "x".repeat(CoordinationCommand.MAX_VALUE);
    int written = 0;
    while (put(ann, "k" + written, large, ANY).status() == Status.DONE) {
      written++;
    }
    assertThat((long) written * large.length()).isBetween(60L << 20, (long) Limit.MAP_BYTES.max());
    CoordinationResult refused = put(ann, "k" + written, large, ANY);
    assertThat(driver.changedTopics()).isNotEmpty();

    assertThat(catchThrowable(refused::checkLimit))
        .hasMessage(driver.problems().get(driver.problems().size() - 1))
        .isInstanceOf(NotExecutedException.class)
        .hasMessageContaining("limit of 67,108,864 bytes in maps; remove entries");
    Write renewal = write("k1", large, ANY, Lifetime.of(MINUTE));
    assertThat(execute(ann, renewal).status()).isEqualTo(Status.DONE);
    assertThat(put(ann, "k1", large.substring(1), ANY).status()).isEqualTo(Status.DONE);
    Change added = new Change("m2", large, ANY, Lifetime.UNLIMITED);
    Change removed = new Change("k2", null, ANY, Lifetime.UNLIMITED);
    assertThat(execute(ann, new Write("m", List.of(added, removed))).status())
        .isEqualTo(Status.DONE);
    assertThat(put(ann, "k2", large, ANY).status()).isEqualTo(Status.FULL);
    execute(ann, write("k0", null, ANY, Lifetime.UNLIMITED));
    assertThat(put(ann, "k" + written, large, ANY).status()).isEqualTo(Status.DONE);
  }

  @Tag("slow")
  @Test
  void limitOfMapsIncludesTheirNames() {
    String name = "m".repeat(CoordinationCommand.MAX_NAME);
    long written = 0;
    while (execute(ann, new Write(name, smallChanges(written))).status() == Status.DONE) {
      written += CoordinationCommand.MAX_CHANGES;
    }

    assertThat(written * name.length()).isBetween(40L << 20, (long) Limit.MAP_BYTES.max());
  }

  private static List<Change> smallChanges(long first) {
    return LongStream.range(first, first + CoordinationCommand.MAX_CHANGES)
        .mapToObj(key -> new Change("k" + key, "v", ANY, Lifetime.of(MINUTE)))
        .toList();
  }

  @Test
  void countsBeyondOneCommand() {
    execute(ann, new Add("c", 1_000));
    assertThat(execute(bob, new Add("c", -1)).value()).isEqualTo(999);
  }

  @Test
  void refusesInvalidCommands() {
    assertThatThrownBy(() -> new Acquire("", 1, true))
        .hasMessageContaining("1 to 1000 bytes in UTF-8: 0");
    assertThatThrownBy(() -> new Acquire("a", 0, true)).hasMessageContaining("at least 1 permit");
    assertThatThrownBy(() -> put(ann, "k", "ß".repeat(40_000), ANY))
        .hasMessageContaining("at most 65535 bytes: k has 80000");
    assertThatThrownBy(() -> Lifetime.of(Duration.ZERO)).hasMessageContaining("PT0S");
    assertThatThrownBy(() -> new Write("m", List.of()))
        .hasMessageContaining("1 to 1000 changes: 0");
    assertThatThrownBy(() -> new Acquire("x".repeat(1_000) + "/a", 1, true))
        .hasMessageContaining("1002");
    assertThatThrownBy(() -> new Release("a", 1, Long.MAX_VALUE)).hasMessageContaining("365 days");
  }
}
