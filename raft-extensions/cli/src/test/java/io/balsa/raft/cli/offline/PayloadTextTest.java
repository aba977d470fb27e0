package io.balsa.raft.cli.offline;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PayloadTextTest {
  @ParameterizedTest
  @ValueSource(strings = {"", "{\"city\": \"Köln\"}", "東京 😀"})
  void printableTextStaysUnchanged(String text) {
    assertThat(PayloadText.of(text.getBytes(UTF_8))).isEqualTo(text);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "binary header, 0200ffe27b7d, \\x02\\x00\\xff\\xe2{}",
    "terminal command, 1b5b324a, \\x1b[2J",
    "8-bit terminal command, c29b, \\xc2\\x9b",
    "line breaks, 0d0ae280a8, \\x0d\\x0a\\xe2\\x80\\xa8",
    "right-to-left override, e280ae, \\xe2\\x80\\xae",
    "incomplete character, 61e282, a\\xe2\\x82",
    "text like an escape, 5c783030, \\\\x00"
  })
  void otherBytesAreEscaped(String name, String hex, String expected) {
    assertThat(PayloadText.of(HexFormat.of().parseHex(hex))).isEqualTo(expected);
  }

  @Test
  void randomBytesYieldNoControlCharacter() {
    byte[] data = new byte[100_000];
    new Random(1).nextBytes(data);
    assertThat(PayloadText.of(data).codePoints()).noneMatch(Character::isISOControl);
  }
}
