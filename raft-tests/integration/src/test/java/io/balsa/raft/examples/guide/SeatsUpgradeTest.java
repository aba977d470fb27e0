package io.balsa.raft.examples.guide;

import static io.balsa.raft.status.NodeStatus.State.OK;
import static io.balsa.raft.tests.support.SingleThreadCluster.THREE;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.balsa.raft.CommandContext;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RequestCodec;
import io.balsa.raft.StateMachine;
import io.balsa.raft.jackson.JsonCodec;
import io.balsa.raft.table.Table;
import io.balsa.raft.table.TableStateMachine;
import io.balsa.raft.tests.support.SingleThreadCluster;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The releases of the upgrade guide: a field and a table are added, and later removed. */
class SeatsUpgradeTest {
  static class FirstSeats extends TableStateMachine<FirstSeats.Reserve, Void> {
    record Reserve(String seat, String user) {}

    record Booking(String user) {}

    final Table<String, Booking> bookings = table("bookings", String.class, Booking.class);

    FirstSeats() {
      super(JsonCodec.of(Reserve.class, Void.class));
    }

    @Override
    public Void execute(CommandContext context, Reserve command) {
      bookings.put(command.seat, new Booking(command.user));
      return null;
    }
  }

  static class Seats extends TableStateMachine<Seats.Reserve, Void> {
    static final RequestCodec<Reserve, Void> CODEC = JsonCodec.of(Reserve.class, Void.class);

    Seats() {
      super(CODEC);
    }

    // docs/guides/upgrading.md begins
    record Reserve(String seat, String user, Integer price) {}

    record Booking(String user, Integer price) {}

    final Table<String, Booking> bookings = table("bookings", String.class, Booking.class);
    final Table<String, Long> attempts = table("attempts", String.class, Long.class);

    @Override
    public Void execute(CommandContext context, Reserve command) {
      Integer price = null; // as in old commands and rows
      if (context.version() >= 2) {
        price = command.price;
        attempts.merge(command.user, 1L, Long::sum);
      }
      bookings.put(command.seat, new Booking(command.user, price));
      return null;
    }
    // docs/guides/upgrading.md ends
  }

  /** Version 3 stops using the price and the attempts. */
  static class ThirdSeats extends Seats {
    @Override
    public Void execute(CommandContext context, Reserve command) {
      if (context.version() < 3) {
        return super.execute(context, command);
      }
      attempts.clear();
      bookings.put(command.seat, new Booking(command.user, null));
      return null;
    }
  }

  /** Has retired the versions before 3, and renames the user. */
  static class FourthSeats extends TableStateMachine<FourthSeats.Reserve, Void> {
    @JsonIgnoreProperties("price")
    record Reserve(String seat, @JsonProperty("user") String guest) {}

    @JsonIgnoreProperties("price")
    record Ticket(@JsonProperty("user") String guest) {}

    final Table<String, Ticket> tickets = table("bookings", String.class, Ticket.class);

    FourthSeats() {
      super(JsonCodec.of(Reserve.class, Void.class));
    }

    @Override
    public Void execute(CommandContext context, Reserve command) {
      tickets.put(command.seat, new Ticket(command.guest));
      return null;
    }
  }

  private final SingleThreadCluster cluster = new SingleThreadCluster(THREE);

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void newFieldAndTableAllowARollbackUntilTheActivation() {
    THREE.forEach(id -> cluster.start(id, new FirstSeats()));
    cluster.settle();
    cluster.result(cluster.node("n1").holdVersion());
    rollOut("A", Seats::new, 2);
    rollOut("B", FirstSeats::new, 1);
    rollOut("C", Seats::new, 2);
    cluster.result(cluster.node("n1").activateVersion(2));
    rollOut("D", Seats::new, 2);

    RaftNode<Seats> node = cluster.node("n3");
    var bookings = cluster.result(node.read(seats -> seats.bookings.view()));
    var attempts = cluster.result(node.read(seats -> seats.attempts.view()));
    assertThat(bookings)
        .hasSize(12)
        .containsEntry("Cn3", new Seats.Booking("ann", null))
        .containsEntry("Dn3", new Seats.Booking("ann", 30));
    assertThat(attempts).isEqualTo(Map.of("ann", 3L));
  }

  @Test
  void twoReleasesRemoveAFieldAndATable() {
    THREE.forEach(id -> cluster.start(id, new Seats(), builder -> builder.version(2)));
    cluster.settle();
    rollOut("A", Seats::new, 2);
    rollOut("B", ThirdSeats::new, 3);
    cluster.result(cluster.node("n1").requireVersion(3));
    reserve("C");
    rollOut("D", FourthSeats::new, 3);
    rollOut("E", ThirdSeats::new, 3);
    rollOut("F", FourthSeats::new, 3);

    RaftNode<FourthSeats> node = cluster.node("n3");
    assertThat(cluster.result(node.read(seats -> seats.tickets.view())).values())
        .hasSize(16)
        .containsOnly(new FourthSeats.Ticket("ann"));
  }

  /** Each node restores a snapshot of its previous release. */
  private void rollOut(String row, Supplier<StateMachine> release, int version) {
    for (String id : THREE) {
      cluster.result(cluster.node(id).snapshot());
      cluster.start(id, release.get(), builder -> builder.version(version));
      cluster.settle();
      reserve(row + id);
    }
  }

  /** Sends a price unless the leader would refuse it. */
  private void reserve(String seat) {
    RaftNode<?> leader = cluster.node(cluster.leader());
    Integer price = cluster.result(leader.read(FirstSeats.class::isInstance)) ? null : 30;
    cluster.result(Seats.CODEC.send(new Seats.Reserve(seat, "ann", price), leader::propose));
    cluster.settle();
    assertThat(cluster.states()).containsOnly(OK);
    assertThat(THREE.stream().map(this::digest).distinct()).hasSize(1);
  }

  private long digest(String id) {
    RaftNode<StateMachine> node = cluster.node(id);
    return cluster.result(node.read(StateMachine::digest));
  }
}
