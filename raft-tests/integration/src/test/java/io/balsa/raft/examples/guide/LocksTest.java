package io.balsa.raft.examples.guide;

import static io.balsa.raft.examples.guide.Locks.NOT_HELD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.Session;
import io.balsa.raft.examples.guide.LockCommand.Acquire;
import io.balsa.raft.examples.guide.LockCommand.Release;
import io.balsa.raft.testkit.StateMachineDriver;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The rules of {@link Locks}, without a cluster. */
class LocksTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Duration HALF = MINUTE.dividedBy(2);

  private final StateMachineDriver<Locks> driver = new StateMachineDriver<>(new Locks());

  private long execute(LockCommand command) {
    return LockCommand.CODEC.send(command, driver::propose).join();
  }

  private long acquire(String owner) {
    return execute(new Acquire("a", owner, MINUTE));
  }

  @Test
  void tokensRise() {
    long first = acquire("ann");
    assertThat(acquire("bob")).isEqualTo(NOT_HELD);
    execute(new Release("a", "ann", first));
    long second = acquire("bob");
    assertThat(second).isGreaterThan(first);
    execute(new Release("a", "bob", first)); // delayed, so without effect
    assertThat(acquire("bob")).isEqualTo(second);
  }

  @Test
  void expiresUnlessItIsAcquiredAgain() {
    long token = acquire("ann");
    driver.advance(HALF);
    assertThat(acquire("ann")).isEqualTo(token);
    driver.advance(HALF);
    execute(new LockCommand.Expire("a")); // too early, so without effect
    assertThat(acquire("bob")).isEqualTo(NOT_HELD);
    driver.advance(HALF);
    assertThat(acquire("bob")).isGreaterThan(token);
  }

  @Test
  void laterAcquireSetsALongerTime() {
    long token = execute(new Acquire("a", "ann", Duration.ofSeconds(3)));
    assertThat(acquire("ann")).isEqualTo(token);
    driver.advance(HALF);
    assertThat(acquire("bob")).isEqualTo(NOT_HELD);
  }

  @Test
  void endsWithTheSession() {
    Session session = driver.openSession();
    LockCommand.CODEC.send(new Acquire("a", "ann", MINUTE), session::propose).join();
    assertThat(acquire("ann")).as("without the session").isEqualTo(NOT_HELD);
    session.close();
    assertThat(acquire("ann")).isPositive();
  }

  @Test
  void refusesInvalidCommands() {
    assertThatThrownBy(() -> new Acquire("", "ann", MINUTE)).hasMessageContaining("characters: 0");
    assertThatThrownBy(() -> new Acquire("a", "ann", Duration.ZERO)).hasMessageContaining("PT0S");
  }
}
