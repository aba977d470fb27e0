package io.balsa.raft.internal.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.ReadToken;
import io.balsa.raft.Staleness;
import io.balsa.raft.internal.environment.Environment;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the maximum age of a state, and the text of read tokens. */
class StalenessTrackerTest {
  private final Environment environment = Environment.system();
  private final StalenessTracker stalenessTracker = new StalenessTracker(environment);

  private long ago(int seconds) {
    return environment.nanoTime() - Duration.ofSeconds(seconds).toNanos();
  }

  private long age(long appliedIndex) {
    Duration age = stalenessTracker.age(appliedIndex);
    return age == null ? -1 : age.toSeconds();
  }

  @Test
  void ageIsUnknownBeforeConfirmedIndexIsApplied() {
    stalenessTracker.confirmed(10, ago(100));
    assertThat(age(9)).isEqualTo(-1);
    assertThat(age(10)).isEqualTo(100);
  }

  @Test
  void rd07_ageDependsOnAppliedIndex() {
    stalenessTracker.confirmed(10, ago(300));
    stalenessTracker.confirmed(20, ago(200));
    stalenessTracker.confirmed(30, ago(100));
    assertThat(age(10)).isEqualTo(300);
    assertThat(age(29)).isEqualTo(200);
    assertThat(age(31)).isEqualTo(100);
  }

  @Test
  void laterConfirmationOfLowerIndexReplacesEarlierOne() {
    stalenessTracker.confirmed(30, ago(300));
    stalenessTracker.confirmed(20, ago(200));
    assertThat(age(20)).isEqualTo(200);
    stalenessTracker.confirmed(10, ago(250)); // requested earlier, confirmed later
    assertThat(age(19)).isEqualTo(-1);
  }

  @Test
  void keepsAgeOfStateThatLagsForLong() {
    stalenessTracker.confirmed(1, ago(1000));
    for (int i = 2; i < 500; i++) {
      stalenessTracker.confirmed(i, ago(1000 - i));
    }
    assertThat(age(1)).isEqualTo(1000);
    assertThat(age(100)).as("only some points are kept").isEqualTo(985);
    assertThat(age(500)).isEqualTo(501);
  }

  @Test
  void countsMissingEntriesUpToCommitIndex() {
    stalenessTracker.advanceCommitIndex(50);
    stalenessTracker.advanceCommitIndex(40);
    assertThat(stalenessTracker.describe("x", 30).entries()).isEqualTo(20);
    assertThat(stalenessTracker.describe("x", 60).entries()).isZero();
    assertThat(stalenessTracker.minIndex(Staleness.ofEntries(8))).isEqualTo(42);
    assertThat(stalenessTracker.minIndex(Staleness.ofEntries(80))).isZero();
    assertThat(stalenessTracker.minIndex(Staleness.any())).isZero();
  }

  @Test
  void parsesTextOfReadToken() {
    ReadToken token = new ReadToken(new UUID(1, -2), Long.MAX_VALUE);
    assertThat(ReadToken.parse(token.toString())).isEqualTo(token);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "@",
        "7",
        "00000000-0000-0001-ffff-fffffffffffe",
        "00000000-0000-0001-ffff-fffffffffffe@",
        "00000000-0000-0001-ffff-fffffffffffe@-1",
        "00000000-0000-0001-ffff-fffffffffffe@9223372036854775808",
        "00000000-0000-0001-ffff-fffffffffffe@1@2",
        "00000000+0000-0001-ffff-fffffffffffe@1"
      })
  void refusesInvalidReadToken(String text) {
    assertThatThrownBy(() -> ReadToken.parse(text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("\"" + text + "\"");
  }

  @Test
  void refusesNegativeStaleness() {
    assertThatThrownBy(() -> Staleness.ofAge(Duration.ofNanos(-1)))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> Staleness.ofEntries(-1)).isInstanceOf(IllegalArgumentException.class);
  }
}
