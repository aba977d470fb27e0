package io.balsa.raft.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.balsa.raft.CommandRejectedException;
import io.balsa.raft.RequestCodec;
import io.balsa.raft.UnknownCommandException;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Both versions of Jackson write and read the same bytes, because a service upgrades Spring. */
@ParameterizedClass
@ValueSource(ints = {2, 3})
class JsonCodecTest {
  sealed interface Command {}

  record Reserve(String seat, int price) implements Command {
    Reserve {
      Objects.requireNonNull(seat, "seat");
    }
  }

  record Plan(Set<DayOfWeek> days, Map<String, Integer> prices, Instant start, Duration length)
      implements Command {}

  record Clear() implements Command {}

  record Open(@JsonTypeInfo(use = JsonTypeInfo.Id.CLASS) Object any) implements Command {}

  private final RequestCodec<Command, Command> codec;
  private final List<Command> executed = new ArrayList<>();

  JsonCodecTest(int jackson) {
    codec =
        JsonCodec.of(Command.class, Command.class, jackson == 2 ? new Jackson2() : new Jackson3());
  }

  private Command echo(String command) {
    return codec.decodeResult(
        codec.execute(
            command.getBytes(UTF_8),
            decoded -> {
              executed.add(decoded);
              return decoded;
            }));
  }

  private String text(Command command) {
    return new String(codec.encode(command), UTF_8);
  }

  @Test
  void bytesDependOnlyOnTheValue() {
    Map<String, Integer> prices = new LinkedHashMap<>();
    prices.put("tax", 2);
    prices.put("net", 10);
    Plan plan = new Plan(Set.of(DayOfWeek.MONDAY), prices, Instant.EPOCH, Duration.ofHours(1));
    assertThat(text(plan))
        .isEqualTo(
            """
            Plan {"days":["MONDAY"],"prices":{"net":10,"tax":2},\
            "start":"1970-01-01T00:00:00Z","length":"PT1H"}""");
    assertThat(echo(text(plan))).isEqualTo(plan);
    assertThat(echo(text(new Clear()))).isEqualTo(new Clear());
  }

  @Test
  void decodedSetKeepsTheOrderOfTheLog() {
    Plan plan = (Plan) echo("Plan {\"days\":[\"SUNDAY\",\"FRIDAY\",\"MONDAY\",\"TUESDAY\"]}");
    assertThat(plan.days()).extracting(DayOfWeek::getValue).containsExactly(7, 5, 1, 2);
  }

  @Test
  void readsFieldsOfOtherReleases() {
    assertThat(echo("Reserve {\"seat\":\"A1\",\"user\":\"ann\"}")).isEqualTo(new Reserve("A1", 0));
  }

  @Test
  void neverRejectsTypesOfLaterReleases() {
    for (String command : List.of("Cancel {}", "Plan {\"days\":[\"HOLIDAY\"]}")) {
      assertThatThrownBy(() -> echo(command)).isInstanceOf(UnknownCommandException.class);
    }
  }

  @Test
  void rejectsInvalidCommands() {
    for (String command :
        List.of("", "{}", "Reserve {}", "Reserve null", "Clear {} x", "java.io.File \"x\"")) {
      assertThatThrownBy(() -> echo(command), command).isInstanceOf(CommandRejectedException.class);
    }
  }

  @Test
  void createsNoClassThatTheBytesName() {
    assertThatThrownBy(() -> echo("Open {\"any\":[\"java.io.File\",\"x\"]}"));
    assertThat(executed).isEmpty();
  }

  @Test
  void resultMayBeNull() {
    assertThat(codec.decodeResult(codec.execute(codec.encode(new Clear()), clear -> null)))
        .isNull();
  }

  @Test
  void refusesOpenTypes() {
    assertThatIllegalArgumentException().isThrownBy(() -> JsonCodec.of(Object.class, Void.class));
    assertThatIllegalArgumentException().isThrownBy(() -> JsonCodec.of(String.class, Map.class));
  }
}
