package io.balsa.raft.jackson;

import io.balsa.raft.InvalidInputException;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Refuses a request whose decoding could need more than heap/4. The size alone does not tell: one
 * long string needs four times its bytes, but a list of empty objects can need a hundred times. The
 * estimate reads only the punctuation, because a parser would already allocate the long strings.
 */
@NullMarked
final class HeapLimit {
  /** A boxed number and its node in a set, or a string without its characters. */
  private static final int VALUE_BYTES = 64;

  /** A hash table with its first array. */
  private static final int CONTAINER_BYTES = 160;

  private final long objectBytes;
  private final long limit;

  HeapLimit(Set<Class<?>> classes, long heapBytes) {
    // The fields that the JSON omits need memory too.
    long fields = classes.stream().mapToLong(c -> SupportedTypes.fields(c).count()).max().orElse(0);
    this.objectBytes = Math.max(CONTAINER_BYTES, 16 + 8 * fields);
    this.limit = heapBytes / 4;
  }

  void check(byte[] request) {
    long needed = estimate(request);
    if (needed > limit) {
      throw new InvalidInputException(
          "decoding %s bytes of JSON may need %s MiB, but the limit is heap/4, %s MiB: split the request, or use a larger heap"
              .formatted(request.length, needed >> 20, limit >> 20));
    }
  }

  private long estimate(byte[] json) {
    long kept = json.length;
    long buffers = 0;
    for (int i = 0; i < json.length; i++) {
      switch (json[i]) {
        case ',' -> kept += VALUE_BYTES;
        case '[' -> kept += CONTAINER_BYTES;
        case '{' -> kept += objectBytes;
        case '"' -> {
          int start = i;
          boolean isWide = false; // may need two bytes for each character
          int strings = 1; // a URI keeps up to seven parts besides its text
          for (i++; i < json.length && json[i] != '"'; i++) {
            if (strings < 8 && ":/?#@".indexOf(json[i]) >= 0) {
              strings++;
            }
            isWide |= json[i] < 0 || (json[i] == '\\' && ++i < json.length && json[i] == 'u');
          }
          long length = i - start;
          kept += (long) strings * VALUE_BYTES + (isWide ? length : 0);
          // Jackson collects one string at a time in arrays of char, and then in a StringBuilder.
          buffers = Math.max(buffers, length * (isWide ? 5 : 3));
        }
        default -> {}
      }
    }
    return kept + buffers;
  }
}
