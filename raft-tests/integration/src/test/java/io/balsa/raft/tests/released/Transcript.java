package io.balsa.raft.tests.released;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;

/**
 * The lines that describe what a release reads in a sample. Released files contain them, so their
 * wording must not change. They hold values, and no error message of the library.
 */
final class Transcript {
  private final List<String> lines = new ArrayList<>();

  void add(String format, Object... values) {
    lines.addAll(String.format(Locale.ROOT, format, values).lines().toList());
  }

  List<String> lines() {
    return lines;
  }

  /** Returns text as it is, also after the status byte of a result, and other bytes in hex. */
  static String show(byte[] bytes) {
    if (bytes == null || bytes.length == 0) {
      return "-";
    }
    return new String(bytes, ISO_8859_1).matches("\\x00?[A-Za-z{][^\\x00-\\x08\\x0b-\\x1f]*")
        ? new String(bytes, UTF_8).replace("\0", "00 ")
        : HexFormat.of().formatHex(bytes);
  }
}
