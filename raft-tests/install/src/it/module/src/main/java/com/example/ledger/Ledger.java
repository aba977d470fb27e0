package com.example.ledger;

import io.balsa.raft.CommandContext;
import io.balsa.raft.RequestCodec;
import io.balsa.raft.jackson.JsonCodec;
import io.balsa.raft.table.Table;
import io.balsa.raft.table.TableStateMachine;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Has records as commands, keys and rows, none of which is public. */
@NullMarked
class Ledger extends TableStateMachine<Ledger.Book, Integer> {
  record Key(String account, long number) {}

  record Booking(long cents, List<String> tags) {}

  record Book(Key key, Booking booking) {}

  static final RequestCodec<Book, Integer> CODEC = JsonCodec.of(Book.class, Integer.class);

  final Table<Key, Booking> bookings = table("bookings", Key.class, Booking.class);

  Ledger() {
    super(CODEC);
  }

  @Override
  public Integer execute(CommandContext context, Book book) {
    bookings.put(book.key(), book.booking());
    return bookings.size();
  }
}
