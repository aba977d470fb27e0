package io.balsa.raft.internal.request;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RollbackBudgetTest {
  private static final long MILLI = TimeUnit.MILLISECONDS.toNanos(1);
  private static final long SESSION = 5;
  private static final long OTHER_SESSION = 6;

  private final RollbackBudget budget = new RollbackBudget();
  private long now = Long.MAX_VALUE - 1000 * MILLI; // the clock overflows
  private long index = 10;

  private void rollBack(long session, long millis) {
    now += millis * MILLI;
    index += 2;
    budget.onRollback(index, session, millis * MILLI, now);
  }

  @Test
  void singleRollbackIsFreeHoweverLong() {
    rollBack(SESSION, 20_000);
    assertThat(budget.hasDebt(now)).isFalse();
    assertThat(budget.refuses(SESSION, now)).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"70, false", "70, true", "4000, false", "4000, true"})
  void rollbacksGetAThirdOfTheTime(long millis, boolean opensSessions) {
    long start = now;
    for (int i = 0; i < 1000; i++) {
      long session = opensSessions ? index + 1 : SESSION;
      long refusedAt = now;
      while (budget.refuses(session, now)) {
        assertThat(budget.refuses(OTHER_SESSION, now)).isFalse();
        now += 10 * MILLI;
      }
      assertThat(now - refusedAt).isLessThanOrEqualTo((2 * millis + 10) * MILLI);
      rollBack(session, millis);
    }
    assertThat(1000.0 * millis * MILLI / (now - start)).isBetween(0.33, 0.34);
  }
}
