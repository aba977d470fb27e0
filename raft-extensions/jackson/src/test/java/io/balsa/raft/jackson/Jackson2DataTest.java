package io.balsa.raft.jackson;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RequestCodec;
import io.balsa.raft.jackson.Jackson2Samples.Image;
import io.balsa.raft.jackson.Jackson2Samples.Sample;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Logs and snapshots that an earlier release wrote with Jackson 2 keep their meaning. */
class Jackson2DataTest {
  private static final RequestCodec<Sample, Sample> CODEC =
      JsonCodec.of(Sample.class, Sample.class);

  @Test
  void replaysCommands() throws IOException {
    List<Sample> executed = new ArrayList<>();
    for (String line : lines("commands.txt")) {
      CODEC.checkKnown(line.getBytes(UTF_8));
      CODEC.execute(
          line.getBytes(UTF_8),
          command -> {
            executed.add(command);
            return null;
          });
    }
    assertAreTheSamples(executed);
    assertThat(executed.getLast()).hasToString(sorted().toString());
  }

  /** A snapshot contains the latest results of each session. */
  @Test
  void decodesResults() throws IOException {
    assertAreTheSamples(
        lines("results.txt").stream()
            .map(line -> CODEC.decodeResult(("\0" + line).getBytes(UTF_8)))
            .toList());
  }

  @Test
  void restoresSnapshots() throws IOException {
    List<Sample> restored = new ArrayList<>();
    for (String line : lines("snapshots.txt")) {
      InputStream snapshot = new ByteArrayInputStream(line.getBytes(UTF_8));
      restored.add(JsonCodec.restore(snapshot, Image.class).sample());
    }
    assertAreTheSamples(restored);
    assertThat(restored.getLast()).hasToString(Jackson2Samples.values().getLast().toString());
  }

  /** A replay must schedule the commands of timers as the earlier release did. */
  @Test
  void encodesTheSameBytes() throws IOException {
    assertThat(Jackson2Samples.values().stream().map(v -> new String(CODEC.encode(v), UTF_8)))
        .containsExactlyElementsOf(lines("commands.txt"));
  }

  private static Sample sorted() {
    return Jackson2Samples.ordered("charge", "reserve", "ship");
  }

  private static void assertAreTheSamples(List<Sample> values) {
    List<Sample> samples = Jackson2Samples.values();
    assertThat(values).hasSameSizeAs(samples);
    for (int i = 0; i < samples.size(); i++) {
      if (!samples.get(i).equals(values.get(i))) { // arrays and some classes lack equals
        assertThat(values.get(i)).usingRecursiveComparison().isEqualTo(samples.get(i));
      }
    }
  }

  private static List<String> lines(String file) throws IOException {
    try (InputStream in = Jackson2DataTest.class.getResourceAsStream("/jackson2/" + file)) {
      return new String(in.readAllBytes(), UTF_8).lines().toList();
    }
  }
}
