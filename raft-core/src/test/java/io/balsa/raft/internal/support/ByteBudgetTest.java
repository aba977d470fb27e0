package io.balsa.raft.internal.support;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ByteBudgetTest {
  @Test
  void reservesBytesForKeepAlives() {
    ByteBudget budget = new ByteBudget(1_600);
    assertThat(budget.limit()).isEqualTo(1_500);
    assertThat(budget.take(1_500)).isTrue();
    assertThat(budget.take(1)).isFalse();
    assertThat(budget.takeReserved(100)).isTrue();
    assertThat(budget.takeReserved(1)).isFalse();
    assertThat(budget.taken()).isEqualTo(1_600);
    budget.release(1_600);
    assertThat(budget.take(1)).isTrue();
  }
}
