package io.balsa.raft.examples.guide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Timestamp;
import io.balsa.raft.CommandContext;
import io.balsa.raft.CommandRejectedException;
import io.balsa.raft.RequestCodec;
import io.balsa.raft.jackson.JsonCodec;
import io.balsa.raft.table.Cell;
import io.balsa.raft.table.Table;
import io.balsa.raft.table.TableStateMachine;
import io.balsa.raft.testkit.StateMachineDriver;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The tables of the state machine guide. */
class OrdersTest {
  static class Orders extends TableStateMachine<Orders.Order, Long> {
    static final RequestCodec<Order, Long> CODEC = JsonCodec.of(Order.class, Long.class);

    // docs/guides/state-machines.md begins
    record Order(String customer, List<String> items) {}

    record ByCustomer(String customer, long id) {}

    final Cell<Long> lastId = cell("lastId", Long.class);
    final Table<Long, Order> orders = table("orders", Long.class, Order.class);
    final Table<ByCustomer, Long> index = table("byCustomer", ByCustomer.class, Long.class);

    long add(Order order) {
      long id = lastId.merge(1L, Long::sum);
      orders.put(id, order);
      index.put(new ByCustomer(order.customer, id), id);
      return id;
    }

    List<Order> of(String customer) {
      return index.withPrefix(customer).values().stream().map(orders::get).toList();
    }

    // docs/guides/state-machines.md ends

    Orders() {
      super(CODEC);
    }

    @Override
    public Long execute(CommandContext context, Order order) {
      return add(order);
    }
  }

  static class Logins extends TableStateMachine<String, Void> {
    // docs/guides/formats.md begins
    final Table<String, Timestamp> logins =
        table("logins", String.class, Timestamp::toByteArray, Timestamp::parseFrom);

    // docs/guides/formats.md ends

    Logins() {
      super(JsonCodec.of(String.class, Void.class));
    }

    @Override
    public Void execute(CommandContext context, String user) {
      logins.put(user, Timestamp.newBuilder().setSeconds(context.logTime().toSeconds()).build());
      return null;
    }
  }

  private static final Orders.Order TEA = new Orders.Order("ann", List.of("tea"));
  private static final Orders.Order MILK = new Orders.Order("anna", List.of("milk"));

  private final Orders orders = new Orders();
  private final StateMachineDriver<Orders> driver = new StateMachineDriver<>(orders);

  private long add(Orders.Order order) {
    return Orders.CODEC.send(order, driver::propose).join();
  }

  @Test
  void indexFindsTheOrdersOfOneCustomer() {
    List.of(TEA, MILK, TEA).forEach(this::add);
    assertThat(orders.of("ann")).containsExactly(TEA, TEA);
    assertThat(orders.orders.view().subMap(2L, 3L).values()).containsExactly(MILK);
    assertThat(driver.changedTopics()).contains("lastId", "orders", "byCustomer");
  }

  @Test
  void orderWithoutACustomerLeavesNoTrace() {
    assertThatThrownBy(() -> add(new Orders.Order(null, List.of("tea"))))
        .hasCauseInstanceOf(CommandRejectedException.class);
    assertThat(orders.orders.view()).isEmpty();
    assertThat(add(TEA)).isEqualTo(1);
  }

  @Test
  void rowsCanBeProtobufMessages() {
    Logins machine = new Logins();
    StateMachineDriver<Logins> logins = new StateMachineDriver<>(machine);
    logins.advance(Duration.ofSeconds(7));
    machine.codec().send("ann", logins::propose).join();
    assertThat(machine.logins.get("ann").getSeconds()).isEqualTo(7);
  }
}
