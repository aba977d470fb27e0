package io.balsa.raft.cli.offline;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.util.HexFormat;

/**
 * Shows printable UTF-8 as text, a backslash twice, and each other byte as {@code \xNN}. Most
 * entries need both forms, because a binary header precedes the command of a session.
 */
final class PayloadText {
  private static final HexFormat ESCAPED = HexFormat.of().withPrefix("\\x");

  private PayloadText() {}

  static String of(byte[] data) {
    StringBuilder text = new StringBuilder();
    CharsetDecoder decoder = UTF_8.newDecoder();
    ByteBuffer bytes = ByteBuffer.wrap(data);
    CharBuffer decoded = CharBuffer.allocate(data.length);
    while (bytes.hasRemaining()) {
      boolean isMalformed = decoder.decode(bytes, decoded.clear(), true).isError();
      decoded.flip().codePoints().forEach(codePoint -> text.append(escape(codePoint)));
      if (isMalformed) {
        text.append(ESCAPED.formatHex(new byte[] {bytes.get()}));
      }
    }
    return text.toString();
  }

  private static String escape(int codePoint) {
    String character = Character.toString(codePoint);
    return switch (Character.getType(codePoint)) {
      case Character.CONTROL,
          Character.FORMAT,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR,
          Character.PRIVATE_USE,
          Character.UNASSIGNED ->
          ESCAPED.formatHex(character.getBytes(UTF_8));
      default -> character.replace("\\", "\\\\");
    };
  }
}
