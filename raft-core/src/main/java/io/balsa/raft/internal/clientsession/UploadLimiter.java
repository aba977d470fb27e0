package io.balsa.raft.internal.clientsession;

import io.balsa.raft.internal.protocol.ClientRequest;
import io.balsa.raft.internal.protocol.SessionKey;
import io.balsa.raft.internal.session.LargeCommands;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Limits the large commands that clients send through this process at the same time, to all its
 * groups together. Each replica holds such a command in memory from its first part on, and {@link
 * LargeCommands} can limit only one group. Thread-safe.
 */
public final class UploadLimiter {
  private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(LargeCommands.IDLE_MILLIS);

  private record Upload(int bytes, long lastPartAt) {}

  private final long limit;

  /** A session sends one large command at a time. */
  private final Map<SessionKey, Upload> uploads = new HashMap<>();

  UploadLimiter(long limit) {
    this.limit = limit;
  }

  /** Returns whether a part may enter the log. Only the first part of a command can be refused. */
  public synchronized boolean admit(ClientRequest.Propose part, long now) {
    uploads.remove(part.session());
    uploads.values().removeIf(upload -> now - upload.lastPartAt >= IDLE_NANOS);
    long used = uploads.values().stream().mapToLong(Upload::bytes).sum();
    if (part.offset() == 0 && used + part.size() > limit) {
      return false;
    }
    uploads.put(part.session(), new Upload(part.size(), now));
    return true;
  }

  /** Frees the room of a session whose command has ended. */
  public synchronized void release(SessionKey session) {
    uploads.remove(session);
  }
}
