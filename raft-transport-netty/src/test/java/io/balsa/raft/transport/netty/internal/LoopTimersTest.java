package io.balsa.raft.transport.netty.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.DefaultEventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The first timer gets its deadline from a reading of the clock that is an hour ahead. */
class LoopTimersTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final long DELAY = TimeUnit.MILLISECONDS.toNanos(1);

  private final List<Future<?>> set = new CopyOnWriteArrayList<>();
  private final DefaultEventLoop loop =
      new DefaultEventLoop() {
        @Override
        public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
          return add(super.schedule(task, delay + error(unit), unit));
        }

        @Override
        public ScheduledFuture<?> scheduleWithFixedDelay(
            Runnable task, long first, long delay, TimeUnit unit) {
          return add(super.scheduleWithFixedDelay(task, first + error(unit), delay, unit));
        }
      };
  private final LoopTimers timers = new LoopTimers(loop, Runnable::run);

  private long error(TimeUnit unit) {
    return set.isEmpty() ? unit.convert(Duration.ofHours(1)) : 0;
  }

  private ScheduledFuture<?> add(ScheduledFuture<?> timer) {
    set.add(timer);
    return timer;
  }

  @AfterEach
  void close() {
    loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
  }

  @Test
  void misplacedTimerIsSetAgain() {
    Future<?> timer = timers.schedule(() -> {}, DELAY);
    assertThat(timer).succeedsWithin(LIMIT);
    assertThat(set).extracting(Future::isCancelled).containsExactly(true, false);
  }

  @Test
  void anotherRepetitionRestartsAMisplacedOne() {
    CompletableFuture<Boolean> ran = new CompletableFuture<>();
    timers.repeat(() -> ran.complete(true), DELAY);
    timers.repeat(() -> {}, DELAY);
    assertThat(ran).succeedsWithin(LIMIT);
    assertThat(set).hasSize(3).filteredOn(Future::isCancelled).containsExactly(set.get(0));
  }
}
