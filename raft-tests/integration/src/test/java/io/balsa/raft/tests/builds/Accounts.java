package io.balsa.raft.tests.builds;

import io.balsa.raft.CommandContext;
import io.balsa.raft.CommandRejectedException;
import io.balsa.raft.EntryHash;
import io.balsa.raft.RequestCodec;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.TypedStateMachine;
import io.balsa.raft.jackson.JsonCodec;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** A state machine with commands, results, queries and snapshots in JSON. */
final class Accounts implements TypedStateMachine<Accounts.Booking, Accounts.Account> {
  enum Kind {
    DEPOSIT,
    WITHDRAWAL
  }

  /** Has fields of many types, so that a change in the JSON of one of them shows. */
  record Booking(
      String account,
      Kind kind,
      long amount,
      BigDecimal fee,
      double rate,
      Instant time,
      Set<String> tags,
      Optional<String> note) {}

  record Account(long balance, Booking latest) {}

  record Image(Map<String, Account> accounts) {}

  static final RequestCodec<Booking, Account> BOOK = JsonCodec.of(Booking.class, Account.class);
  static final RequestCodec<String, Account> FIND = JsonCodec.of(String.class, Account.class);

  private static final Account EMPTY = new Account(0, null);

  private final boolean hasDigest;
  private final Tally checkpoints;
  private Map<String, Account> accounts = new TreeMap<>();

  Accounts(boolean hasDigest, Tally checkpoints) {
    this.hasDigest = hasDigest;
    this.checkpoints = checkpoints;
  }

  @Override
  public RequestCodec<Booking, Account> codec() {
    return BOOK;
  }

  @Override
  public Account execute(CommandContext context, Booking booking) {
    if (booking.account == null) {
      throw new CommandRejectedException("the account is required");
    }
    long change = booking.kind == Kind.WITHDRAWAL ? -booking.amount : booking.amount;
    Account account = new Account(find(booking.account).balance + change, booking);
    if (account.balance < 0) {
      throw new CommandRejectedException("the balance is too low");
    }
    accounts.put(booking.account, account);
    return account;
  }

  @Override
  public byte[] query(byte[] query) {
    return FIND.execute(query, this::find);
  }

  private Account find(String name) {
    return accounts.getOrDefault(name, EMPTY);
  }

  /** Also counts its calls, because the stable API has no other sign of a checkpoint. */
  @Override
  public long digest() {
    checkpoints.add(0);
    if (!hasDigest) {
      return TypedStateMachine.super.digest();
    }
    return accounts.entrySet().stream()
        .mapToLong(e -> new EntryHash().add(e.getKey()).add(e.getValue().balance).toLong())
        .sum();
  }

  @Override
  public SnapshotWriter snapshot() {
    return JsonCodec.snapshot(new Image(new TreeMap<>(accounts)));
  }

  @Override
  public void restore(InputStream snapshot) throws IOException {
    accounts = new TreeMap<>(JsonCodec.restore(snapshot, Image.class).accounts);
  }
}
