package io.balsa.raft.spring;

import io.balsa.raft.coordination.Coordination;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.jspecify.annotations.Nullable;

/** Publishes how many locks this process has, waits for, and has lost. */
final class LockMetrics implements MeterBinder {
  private final @Nullable Coordination coordination;

  LockMetrics(@Nullable Coordination coordination) {
    this.coordination = coordination;
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    if (coordination == null) {
      return;
    }
    Gauge.builder("balsa.locks.held", coordination, c -> c.lockStatistics().held().size())
        .description("Locks, semaphores and elections that this process has")
        .register(registry);
    Gauge.builder("balsa.locks.waiting", coordination, c -> c.lockStatistics().waiting())
        .description("Requests for locks that have no result yet")
        .register(registry);
    FunctionCounter.builder("balsa.locks.lost", coordination, c -> c.lockStatistics().lost())
        .description("Locks that this process has lost before it released them")
        .register(registry);
  }
}
