package io.balsa.raft.internal.protocol;

/**
 * Identifies a session and authorizes its use. Only the client that opened a session can use or
 * close it, because other clients do not know the secret.
 *
 * @param id the index of the log entry that opened the session
 * @param secret a number from 0 to 2^63-1, chosen by the client so that others cannot guess it
 */
public record SessionKey(long id, long secret) {
  /** The key of no session. */
  public static final SessionKey NONE = new SessionKey(0, 0);

  /** Returns the id of the session as text, without the secret. */
  @Override
  public String toString() {
    return Long.toString(id);
  }
}
