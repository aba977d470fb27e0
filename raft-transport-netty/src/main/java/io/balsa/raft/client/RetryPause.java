package io.balsa.raft.client;

import io.balsa.raft.transport.netty.internal.Backoff;
import java.time.Duration;
import java.util.random.RandomGenerator;

/** The pause of a client after a failure. It grows from 10 milliseconds to 1 second. */
final class RetryPause {
  private final Backoff backoff;
  private long end;

  RetryPause(long now, RandomGenerator random) {
    backoff = new Backoff(Duration.ofMillis(10), Duration.ofSeconds(1), random);
    end = now;
  }

  /** Starts a pause, unless the previous one continues. */
  void start(long now) {
    if (now - end >= TimeLimit.MEMORY.toNanos()) {
      reset();
    }
    if (isOver(now)) {
      end = now + backoff.next();
    }
  }

  boolean isOver(long now) {
    return now - end >= 0;
  }

  /** Lets the next pause be short again. A started pause continues. */
  void reset() {
    backoff.reset();
  }
}
