package io.balsa.raft.tests.support;

import io.balsa.raft.core.RaftObserver;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.environment.Limits;
import io.balsa.raft.internal.environment.Runner;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.random.RandomGenerator;

/** Has the threads, the clock and the limits of another environment; tests override some. */
public class ForwardingEnvironment implements Environment {
  private final Environment real;

  public ForwardingEnvironment(Environment real) {
    this.real = real;
  }

  /** Returns a {@link FastEnvironment} with an observer of the algorithm. */
  public static Environment withObserver(RaftObserver observer) {
    return new ForwardingEnvironment(FastEnvironment.INSTANCE) {
      @Override
      public RaftObserver observer(String group) {
        return observer;
      }
    };
  }

  /** Returns a {@link FastEnvironment} with runners created from the name and the real runner. */
  public static Environment withRunners(BiFunction<String, Runner, Runner> change) {
    return new ForwardingEnvironment(FastEnvironment.INSTANCE) {
      @Override
      public Runner runner(String name, long periodNanos) {
        return change.apply(name, super.runner(name, periodNanos));
      }
    };
  }

  @Override
  public Runner runner(String name, long periodNanos) {
    return real.runner(name, periodNanos);
  }

  @Override
  public Instant wallClock() {
    return real.wallClock();
  }

  @Override
  public long nanoTime() {
    return real.nanoTime();
  }

  @Override
  public void await(CompletableFuture<?> future, Duration limit) {
    real.await(future, limit);
  }

  @Override
  public RandomGenerator random() {
    return real.random();
  }

  @Override
  public Limits limits() {
    return real.limits();
  }
}
