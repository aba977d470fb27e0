package io.balsa.raft.tests.machines;

import static io.balsa.raft.status.NodeStatus.State.OK;
import static io.balsa.raft.tests.support.SingleThreadCluster.THREE;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.balsa.raft.CommandContext;
import io.balsa.raft.CommandRejectedException;
import io.balsa.raft.EntryHash;
import io.balsa.raft.NotExecutedException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RequestCodec;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.TypedStateMachine;
import io.balsa.raft.jackson.JsonCodec;
import io.balsa.raft.tests.support.SingleThreadCluster;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The second release of a service adds a field to its command, its result and its snapshot. */
class JsonUpgradeTest {
  private final SingleThreadCluster cluster = new SingleThreadCluster(THREE);

  /** The second release. The first one had no price. */
  static class Seats implements TypedStateMachine<Seats.Reserve, Seats.Booking> {
    record Reserve(String seat, String user, Integer price) {} // the price is null in old commands

    // A result must keep its bytes until the activation, so it omits a null price.
    record Booking(String user, @JsonInclude(JsonInclude.Include.NON_NULL) Integer price) {}

    record Image(Map<String, Booking> bookings) {}

    static final RequestCodec<Reserve, Booking> CODEC = JsonCodec.of(Reserve.class, Booking.class);

    final Map<String, Booking> bookings = new TreeMap<>();
    long digest;

    @Override
    public RequestCodec<Reserve, Booking> codec() {
      return CODEC;
    }

    @Override
    public Booking execute(CommandContext context, Reserve command) {
      if (command.seat == null || command.user == null) {
        throw new CommandRejectedException("seat and user are required: " + command);
      }
      Integer price = context.version() >= 2 ? command.price : null; // as the first release does
      book(command.seat, new Booking(command.user, price));
      return bookings.get(command.seat);
    }

    void book(String seat, Booking booking) {
      if (bookings.putIfAbsent(seat, booking) == null) {
        EntryHash hash = new EntryHash().add(seat).add(booking.user);
        if (booking.price != null) { // so a booking without a price keeps its old hash
          hash.add(booking.price);
        }
        digest += hash.toLong();
      }
    }

    @Override
    public long digest() {
      return digest;
    }

    @Override
    public SnapshotWriter snapshot() {
      return JsonCodec.snapshot(new Image(new TreeMap<>(bookings)));
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      bookings.clear();
      digest = 0;
      JsonCodec.restore(snapshot, Image.class).bookings.forEach(this::book);
    }
  }

  static class FirstSeats implements TypedStateMachine<FirstSeats.Reserve, FirstSeats.Booking> {
    record Reserve(String seat, String user) {}

    record Booking(String user) {}

    record Image(Map<String, Booking> bookings) {}

    static final RequestCodec<Reserve, Booking> CODEC = JsonCodec.of(Reserve.class, Booking.class);

    Map<String, Booking> bookings = new TreeMap<>();

    @Override
    public RequestCodec<Reserve, Booking> codec() {
      return CODEC;
    }

    @Override
    public Booking execute(CommandContext context, Reserve command) {
      if (command.seat == null || command.user == null) {
        throw new CommandRejectedException("seat and user are required: " + command);
      }
      return bookings.computeIfAbsent(command.seat, seat -> new Booking(command.user));
    }

    @Override
    public long digest() {
      return bookings.entrySet().stream()
          .mapToLong(e -> new EntryHash().add(e.getKey()).add(e.getValue().user).toLong())
          .sum();
    }

    @Override
    public SnapshotWriter snapshot() {
      return JsonCodec.snapshot(new Image(new TreeMap<>(bookings)));
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      bookings = new TreeMap<>(JsonCodec.restore(snapshot, Image.class).bookings);
    }
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private RaftNode<Seats> upgrade(String id) {
    return cluster.start(id, new Seats(), builder -> builder.version(2));
  }

  /** Sends a command of each release. Only a leader that knows the price lets one pass. */
  private void reserveTwo(String row) {
    RaftNode<?> node = cluster.node("n1");
    cluster.result(FirstSeats.CODEC.send(new FirstSeats.Reserve(row + 1, "ann"), node::propose));
    boolean knowsPrice =
        cluster.result(cluster.node(cluster.leader()).read(Seats.class::isInstance));
    cluster.result(
        Seats.CODEC.send(new Seats.Reserve(row + 2, "bob", knowsPrice ? 30 : null), node::propose));
    cluster.settle();
    assertThat(cluster.states()).containsOnly(OK);
    for (String id : THREE) {
      assertThat(cluster.node(id).events()).noneMatch(e -> e.text().contains("RESULTS_DIFFER"));
    }
  }

  @Test
  void oldLeaderRefusesAPriceThatItWouldDrop() {
    THREE.forEach(id -> cluster.start(id, new FirstSeats()));
    RaftNode<FirstSeats> node = cluster.node("n1");
    var reservation = Seats.CODEC.send(new Seats.Reserve("A1", "bob", 30), node::propose);
    Throwable refusal = cluster.result(reservation.handle((booking, failure) -> failure));
    assertThat(refusal)
        .isInstanceOf(NotExecutedException.class)
        .hasMessageContaining("Reserve has no field \"price\"");
    assertThat(cluster.result(node.read(seats -> seats.bookings.size())).intValue()).isZero();
    assertThat(cluster.states()).containsOnly(OK);
  }

  @Test
  void upgradeAndRollbackKeepAllSeats() {
    THREE.forEach(id -> cluster.start(id, new FirstSeats()));
    reserveTwo("A");
    cluster.result(cluster.node("n1").snapshot());
    reserveTwo("B");

    upgrade("n1");
    reserveTwo("C");
    cluster.result(cluster.node("n1").snapshot());
    cluster.start("n1", new FirstSeats());
    reserveTwo("D");

    for (String id : THREE) {
      upgrade(id);
      cluster.settle();
      reserveTwo(id);
    }
    for (String id : THREE) {
      cluster.result(cluster.node(id).snapshot());
      Map<String, Seats.Booking> bookings =
          cluster.result(upgrade(id).read(seats -> Map.copyOf(seats.bookings)));
      assertThat(bookings)
          .hasSize(14)
          .containsEntry("n22", new Seats.Booking("bob", null))
          .containsEntry("n32", new Seats.Booking("bob", 30));
    }
  }

  // docs/guides/own-snapshots.md begins
  /** The second release adds the attempts of each user to the snapshot and the digest. */
  static class CountingSeats extends FirstSeats {
    record Image(Map<String, Booking> bookings, int format, Map<String, Integer> attempts) {}

    int format;
    final Map<String, Integer> attempts = new TreeMap<>();
    long sum; // of the hashes of the attempts

    @Override
    public Booking execute(CommandContext context, Reserve command) {
      Booking booking = super.execute(context, command); // validates the command
      if (context.version() >= 2) {
        format = 2;
        count(command.user, 1);
      }
      return booking;
    }

    void count(String user, int more) {
      int total = attempts.merge(user, more, Integer::sum);
      sum += hash(user, total) - hash(user, total - more);
    }

    static long hash(String user, int total) {
      return total == 0 ? 0 : new EntryHash().add(user).add(total).toLong();
    }

    @Override
    public long digest() {
      return format == 2 ? super.digest() + sum : super.digest();
    }

    @Override
    public SnapshotWriter snapshot() { // the first release ignores a 0 and an empty map
      return JsonCodec.snapshot(
          new Image(new TreeMap<>(bookings), format, new TreeMap<>(attempts)));
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      Image image = JsonCodec.restore(snapshot, Image.class);
      bookings = new TreeMap<>(image.bookings);
      format = image.format;
      attempts.clear();
      sum = 0;
      Objects.requireNonNullElse(image.attempts, Map.<String, Integer>of()).forEach(this::count);
    }
  }

  // docs/guides/own-snapshots.md ends

  @Test
  void allNodesRollBackUntilTheActivation() {
    THREE.forEach(id -> cluster.start(id, new FirstSeats()));
    cluster.settle();
    cluster.result(cluster.node("n1").holdVersion());
    rollOut("A", CountingSeats::new, 2);
    rollOut("B", FirstSeats::new, 1);
    rollOut("C", CountingSeats::new, 2);
    cluster.result(cluster.node("n1").activateVersion(2));
    rollOut("D", CountingSeats::new, 2);
    CountingSeats seats = cluster.result(cluster.<CountingSeats>node("n3").read(state -> state));
    assertThat(seats.bookings).hasSize(24);
    assertThat(seats.attempts).isEqualTo(Map.of("ann", 3, "bob", 3));
  }

  /** Each node restores a snapshot of its previous release. */
  private void rollOut(String row, Supplier<FirstSeats> release, int version) {
    for (String id : THREE) {
      cluster.result(cluster.node(id).snapshot());
      cluster.start(id, release.get(), builder -> builder.version(version));
      reserveTwo(row + id);
    }
  }
}
