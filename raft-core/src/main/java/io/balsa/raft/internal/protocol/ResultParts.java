package io.balsa.raft.internal.protocol;

import org.jspecify.annotations.NullMarked;

/**
 * Reassembles a large result from its parts. Each part arrives at most once, in any order. Not
 * thread-safe.
 */
@NullMarked
public final class ResultParts {
  private final byte[] result;
  private int received;

  /** Allocates the whole result, whose size the caller has checked. */
  public ResultParts(int size) {
    result = new byte[size];
  }

  /** Adds a part. Returns false, and has no effect, if the part does not fit into the result. */
  public boolean add(long offset, byte[] part) {
    boolean fits =
        offset >= 0
            && offset <= result.length - part.length
            && part.length <= result.length - received;
    if (fits) {
      System.arraycopy(part, 0, result, (int) offset, part.length);
      received += part.length;
    }
    return fits;
  }

  public boolean isComplete() {
    return received == result.length;
  }

  /** Returns the result without a copy. It has gaps until it {@link #isComplete}. */
  public byte[] result() {
    return result;
  }
}
