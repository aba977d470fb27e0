package io.balsa.raft.jackson;

import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.util.HexFormat;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Replaces the Unicode escapes of surrogates in JSON by their characters. Jackson writes half a
 * surrogate pair as an escape, but refuses to read that in a key. So a key that {@code substring}
 * has cut within an emoji would make a snapshot unreadable.
 */
final class SurrogateReader extends Reader {
  private static final Pattern ESCAPE = Pattern.compile("\\\\(?:\\\\|u(D[89A-F][0-9A-F]{2}))");
  private static final int ESCAPE_LENGTH = 6;

  private final Reader json;
  private final char[] buffer = new char[8192];
  private Reader chunk = Reader.nullReader();

  SurrogateReader(Reader json) {
    this.json = json;
  }

  @Override
  public int read(char[] target, int offset, int length) throws IOException {
    int count = chunk.read(target, offset, length);
    if (count >= 0) {
      return count;
    }
    chunk = new StringReader(ESCAPE.matcher(nextChunk()).replaceAll(SurrogateReader::replacement));
    return chunk.read(target, offset, length);
  }

  /** Returns text that does not end within an escape; empty at the end of the JSON. */
  private CharSequence nextChunk() throws IOException {
    StringBuilder text = new StringBuilder();
    int count;
    do {
      count = json.read(buffer);
      text.append(buffer, 0, Math.max(0, count));
    } while (count >= 0 && text.indexOf("\\", text.length() - ESCAPE_LENGTH) >= 0);
    return text;
  }

  private static String replacement(MatchResult escape) {
    String digits = escape.group(1);
    return digits == null ? "$0" : Character.toString(HexFormat.fromHexDigits(digits));
  }

  @Override
  public void close() throws IOException {
    json.close();
  }
}
