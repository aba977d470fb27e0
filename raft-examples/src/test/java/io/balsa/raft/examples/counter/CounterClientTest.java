package io.balsa.raft.examples.counter;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.examples.common.ExitCode;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class CounterClientTest {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  @Test
  void rejectsInvalidArguments() {
    assertThat(run("increment", "--by", "many")).isEqualTo(ExitCode.USAGE);
    assertThat(run("decrement")).isEqualTo(ExitCode.USAGE);
    assertThat(run()).isEqualTo(ExitCode.USAGE);
    assertThat(run("get", "--cluster", "no host")).isEqualTo(ExitCode.USAGE);
    assertThat(run("get", "--timeout", "0")).isEqualTo(ExitCode.USAGE);
    assertThat(err.toString(StandardCharsets.UTF_8)).doesNotContain("\tat ");
  }

  private int run(String... args) {
    return CounterClient.run(new PrintStream(out, true), new PrintStream(err, true), args);
  }
}
