package io.balsa.raft.benchmarks;

import io.balsa.raft.CommandContext;
import io.balsa.raft.RequestCodec;
import io.balsa.raft.Returns;
import io.balsa.raft.jackson.JsonCodec;
import io.balsa.raft.table.Table;
import io.balsa.raft.table.TableStateMachine;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The service of the {@link CallsBenchmark}: typed commands and queries on a table of records. */
@NullMarked
final class Orders extends TableStateMachine<Orders.Place, @Nullable Object> {
  record Item(String article, int quantity, long cents) {}

  record Order(String customer, Instant placedAt, List<Item> items) {
    /** Returns an order with 75 bytes of JSON, and about 55 more for each item. */
    static Order of(int items) {
      return new Order(
          "customer-4711",
          Instant.ofEpochSecond(1_800_000_000),
          IntStream.range(0, items)
              .mapToObj(i -> new Item("article-" + (1000 + i), 1 + i % 3, 1999L + i))
              .toList());
    }
  }

  /** The result is the number of orders. */
  record Place(long id, Order order) implements Returns<Integer> {}

  record Find(long id) implements Returns<Order> {}

  static final RequestCodec<Place, @Nullable Object> COMMANDS = JsonCodec.of(Place.class);
  static final RequestCodec<Find, @Nullable Object> QUERIES = JsonCodec.of(Find.class);

  final Table<Long, Order> orders = table("orders", Long.class, Order.class);

  Orders() {
    super(COMMANDS);
  }

  @Override
  public Object execute(CommandContext context, Place place) {
    orders.put(place.id, place.order);
    return orders.size();
  }

  @Override
  public byte @Nullable [] query(byte[] query) {
    return QUERIES.execute(query, find -> orders.get(find.id));
  }
}
