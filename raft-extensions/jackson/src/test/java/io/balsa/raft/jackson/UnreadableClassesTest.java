package io.balsa.raft.jackson;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonValue;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A snapshot that no node could restore is not written. */
class UnreadableClassesTest {
  sealed interface Place {}

  static final class Seat implements Place {
    @JsonProperty final String user;
    @JsonProperty final int price;

    public Seat(String user) {
      this(user, 0);
    }

    public Seat(String user, int price) {
      this.user = user;
      this.price = price;
    }
  }

  record Image(Seat seat) {}

  @Test
  void refusesTheSnapshotButStillRestoresAnOldOne() throws IOException {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> JsonCodec.snapshot(new Image(new Seat("ann", 5))))
        .withMessageContainingAll("Seat", "@JsonCreator");
    var old = new ByteArrayInputStream("{\"seat\":null}".getBytes(UTF_8));
    assertThat(JsonCodec.restore(old, Image.class)).isEqualTo(new Image(null));
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes(@JsonSubTypes.Type(Row.class))
  abstract static class Area {}

  static final class Row extends Area {
    public Map<String, Optional<Seat>> seats;
  }

  abstract static class Vehicle {
    @JsonProperty int wheels = 2;
  }

  static final class Bike extends Vehicle {}

  @Test
  void findsTheClassAtAnyDepth() {
    record Sealed(List<Place> places) {}
    record Subtypes(Area area) {}
    record Abstract(Vehicle vehicle) {}
    for (Class<?> type : List.of(Image.class, Sealed.class, Subtypes.class, Abstract.class)) {
      assertThatIllegalArgumentException()
          .as(type.getName())
          .isThrownBy(() -> UnreadableClasses.check(type))
          .withMessageContaining(type == Abstract.class ? "Vehicle" : "Seat");
    }
  }

  static final class Ticket {
    public final Seat seat;

    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    Ticket(String user) {
      seat = new Seat(user);
    }

    @JsonValue
    String user() {
      return seat.user;
    }
  }

  static final class Hall {
    @JsonProperty Ticket ticket = new Ticket("ann");
    @JsonProperty Stage stage = new Stage();
    @JsonIgnore Seat ignored;
    transient Seat cached;

    @JsonProperty
    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    @JsonSubTypes(@JsonSubTypes.Type(Bike.class))
    List<Vehicle> vehicles = List.of(new Bike());

    public Seat getComputed() {
      return new Seat("bob");
    }

    public void setNeverWritten(Seat seat) {
      cached = seat;
    }

    final class Stage {
      @JsonProperty int width = 3;

      public Stage() {}
    }
  }

  @Test
  void acceptsAClassThatARestoreNeverCreates() throws IOException {
    record Halls(Hall hall) {}
    UnreadableClasses.check(Halls.class);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Json.writeSnapshot(new Halls(new Hall()), out);
    Halls restored = Json.readSnapshot(new ByteArrayInputStream(out.toByteArray()), Halls.class);
    assertThat(restored.hall.ticket.user()).isEqualTo("ann");
  }
}
