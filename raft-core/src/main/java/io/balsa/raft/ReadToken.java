package io.balsa.raft;

import java.util.Objects;
import java.util.UUID;

/**
 * Identifies the state of a cluster at one index of its log. {@link RaftNode#token()} returns a
 * token for the latest state of a node. A read with this token sees at least that state, on any
 * node. You can pass the text form of a token to another program, for example in an HTTP header.
 *
 * @param clusterId the id of the cluster
 * @param index an index in the log of that cluster
 */
public record ReadToken(UUID clusterId, long index) {
  /** The cluster id of a node that does not belong to a cluster yet. */
  static final UUID NO_CLUSTER = new UUID(0, 0);

  /**
   * Creates a token.
   *
   * @throws IllegalArgumentException if the index is negative
   */
  public ReadToken {
    Objects.requireNonNull(clusterId, "clusterId");
    if (index < 0) {
      throw new InvalidInputException("index of a token must not be negative: " + index);
    }
  }

  /**
   * Parses the text form of a token.
   *
   * @param text the result of {@link #toString()}
   * @return the token
   * @throws IllegalArgumentException if the text is not a token
   */
  public static ReadToken parse(String text) {
    int at = text.indexOf('@');
    try {
      if (at == UUID_LENGTH) {
        return new ReadToken(
            UUID.fromString(text.substring(0, at)), Long.parseLong(text.substring(at + 1)));
      }
    } catch (IllegalArgumentException e) {
      throw new InvalidInputException(complaint(text), e);
    }
    throw new InvalidInputException(complaint(text));
  }

  private static final int UUID_LENGTH = 36;

  private static String complaint(String text) {
    return "read token must have the form <cluster id>@<index>: \"" + text + "\"";
  }

  @Override
  public String toString() {
    return clusterId + "@" + index;
  }
}
