package io.balsa.raft.internal.clientsession;

import io.balsa.raft.internal.apply.UndoneCommands;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * The commands that the cluster has undone or refused as {@linkplain UndoneCommands equal} within
 * the last second. Their retries fail before they get a number in a session. A refusal by the
 * leader leaves a gap in these numbers, which costs the commands behind it further round trips.
 * Thread-safe.
 */
@NullMarked
final class FailedCommands {
  private static final long NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Map<Long, Long> failedAt = new ConcurrentHashMap<>();

  void add(byte[] command, long now) {
    failedAt.put(UndoneCommands.hash(command), now);
  }

  boolean contains(byte[] command, long now) {
    if (failedAt.isEmpty()) {
      return false;
    }
    failedAt.values().removeIf(time -> now - time >= NANOS);
    return failedAt.containsKey(UndoneCommands.hash(command));
  }
}
