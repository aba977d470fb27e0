package io.balsa.raft.internal.clientsession;

import io.balsa.raft.EntryHash;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * The commands that the cluster has undone or refused as equal within the last second. Their
 * retries fail before they get a number in a session. A refusal by the leader leaves a gap in these
 * numbers, which costs the commands behind it further round trips. Thread-safe.
 */
@NullMarked
final class FailedCommands {
  private static final long NANOS = TimeUnit.SECONDS.toNanos(1);

  private record Command(int length, long hash) {
    Command(byte[] bytes) {
      this(bytes.length, new EntryHash().add(bytes).toLong());
    }
  }

  private final Map<Command, Long> failedAt = new ConcurrentHashMap<>();

  void add(byte[] command, long now) {
    failedAt.put(new Command(command), now);
  }

  /**
   * Compares the lengths first, because the event loop would wait for the hash of a large command.
   */
  boolean contains(byte[] command, long now) {
    if (failedAt.isEmpty()) {
      return false;
    }
    failedAt.values().removeIf(time -> now - time >= NANOS);
    return failedAt.keySet().stream().anyMatch(failed -> failed.length == command.length)
        && failedAt.containsKey(new Command(command));
  }
}
