package io.balsa.raft.examples.guide;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.examples.guide.Presence.Active;
import io.balsa.raft.testkit.StateMachineDriver;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The rules of {@link Presence}, without a cluster. */
class PresenceRulesTest {
  // docs/guides/testing.md begins
  @Test
  void usersLeaveAfterOneMinute() {
    StateMachineDriver<Presence> driver = new StateMachineDriver<>(new Presence());
    Presence.CODEC.send(new Active("ann"), driver::propose).join();
    driver.advance(Duration.ofSeconds(59));
    assertThat(driver.stateMachine().users.view()).containsOnlyKeys("ann");
    driver.advance(Duration.ofSeconds(1)); // the timer fires
    assertThat(driver.stateMachine().users.view()).isEmpty();
  }
  // docs/guides/testing.md ends
}
