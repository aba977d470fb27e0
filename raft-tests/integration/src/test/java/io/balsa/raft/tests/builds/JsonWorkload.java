package io.balsa.raft.tests.builds;

import io.balsa.raft.CommandRejectedException;
import io.balsa.raft.NotExecutedException;
import io.balsa.raft.RaftGroup;
import io.balsa.raft.tests.builds.Accounts.Account;
import io.balsa.raft.tests.builds.Accounts.Booking;
import io.balsa.raft.tests.builds.Accounts.Kind;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Sends valid, invalid and unusual commands to {@link Accounts}. */
final class JsonWorkload extends Workload {
  /**
   * Fields that no codec writes. A build may execute or reject such a command, but all replicas
   * must do the same, which the checkpoints verify.
   */
  private static final List<String> UNUSUAL_FIELDS =
      List.of(
          "\"unknown\":[1]",
          "\"amount\":1,\"amount\":2",
          "\"amount\":\"1\"",
          "\"amount\":1.5",
          "\"amount\":null",
          "\"amount\":99999999999999999999",
          "\"kind\":0",
          "\"rate\":\"NaN\"",
          "\"time\":1",
          "\"tags\":[\"a\",\"a\",null]",
          "\"note\":1",
          "\"note\":\"\\ud800\"",
          "\"amount\":1} {",
          "\"amount\":");

  private final RaftGroup group;

  JsonWorkload(String process, RaftGroup group) {
    super(process);
    this.group = group;
  }

  @Override
  void run(long round) {
    Booking deposit = booking(Kind.DEPOSIT, 1);
    Account expected = new Account(round, deposit);
    expect("the result", expected, Accounts.BOOK.send(deposit, group::propose).join());
    Booking overdraft = booking(Kind.WITHDRAWAL, round + 1);
    check(isRefused(Accounts.BOOK.send(overdraft, group::propose)), "an overdraft was executed");
    expect("the account", expected, Accounts.FIND.send(process, group::read).join());

    List<CompletableFuture<byte[]>> unusual = UNUSUAL_FIELDS.stream().map(this::propose).toList();
    unusual.forEach(JsonWorkload::isRefused);
  }

  private Booking booking(Kind kind, long amount) {
    return new Booking(
        process,
        kind,
        amount,
        new BigDecimal("0.10"),
        1e-7,
        Instant.now(),
        Set.of("b", "a"),
        Optional.of("\"caf\u00e9\"\n"));
  }

  private CompletableFuture<byte[]> propose(String fields) {
    String command = "Booking {\"account\":\"unusual\"," + fields + "}";
    return group.propose(command.getBytes(StandardCharsets.UTF_8));
  }

  /** Waits for a command, and throws if it has failed for another reason than its content. */
  private static boolean isRefused(CompletableFuture<?> result) {
    try {
      result.join();
      return false;
    } catch (CompletionException e) {
      if (e.getCause() instanceof CommandRejectedException
          || (e.getCause() instanceof NotExecutedException refusal && refusal.isPermanent())) {
        return true;
      }
      if (e.getMessage().contains("does not know this command")) {
        return false; // a refused retry: the leader before may have appended the command
      }
      throw e;
    }
  }

  @Override
  public long storedRounds() {
    return Accounts.FIND.send(process, group::read).join().balance();
  }
}
