package io.balsa.raft.examples.guide;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.CommandContext;
import io.balsa.raft.jackson.JsonCodec;
import io.balsa.raft.table.Table;
import io.balsa.raft.table.TableStateMachine;
import io.balsa.raft.testkit.StateMachineDriver;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The request ids of the guide to clients. */
class DepositsTest {
  static class Deposits extends TableStateMachine<Deposits.Deposit, Long> {
    // docs/guides/client.md begins
    record Deposit(UUID id, String owner, long cents) {}

    record Expiry(Duration time, UUID id) {}

    final Table<String, Long> balances = table("balances", String.class, Long.class);
    final Table<UUID, Long> results = table("results", UUID.class, Long.class);
    final Table<Expiry, UUID> expiries = table("expiries", Expiry.class, UUID.class);

    @Override
    public Long execute(CommandContext context, Deposit deposit) {
      Long balance = results.get(deposit.id); // a retry gets the first result
      if (balance == null) {
        balance = balances.merge(deposit.owner, deposit.cents, Long::sum);
        results.put(deposit.id, balance);
        expiries.put(new Expiry(context.logTime().plusDays(1), deposit.id), deposit.id);
      }
      expiries.view().keySet().stream()
          .limit(10) // keeps each command short
          .filter(expiry -> expiry.time.compareTo(context.logTime()) < 0)
          .forEach(expiry -> results.remove(expiries.remove(expiry)));
      return balance;
    }

    // docs/guides/client.md ends

    Deposits() {
      super(JsonCodec.of(Deposit.class, Long.class));
    }
  }

  private final Deposits deposits = new Deposits();
  private final StateMachineDriver<Deposits> driver = new StateMachineDriver<>(deposits);

  private long deposit(int id) {
    var command = new Deposits.Deposit(new UUID(0, id), "ann", 100);
    return deposits.codec().send(command, driver::propose).join();
  }

  @Test
  void retryGetsTheFirstResultForADay() {
    assertThat(deposit(1)).isEqualTo(100);
    driver.advance(Duration.ofHours(23));
    assertThat(deposit(2)).isEqualTo(200);
    assertThat(deposit(1)).isEqualTo(100);

    driver.advance(Duration.ofHours(2));
    assertThat(deposit(3)).isEqualTo(300);
    assertThat(deposits.results.view()).containsOnlyKeys(new UUID(0, 2), new UUID(0, 3));
    assertThat(deposits.expiries.size()).isEqualTo(2);
  }
}
