package io.balsa.raft.tests.support;

import io.balsa.raft.internal.environment.Runner;

/** Forwards all calls to another runner; tests override some. */
public class ForwardingRunner implements Runner {
  private final Runner real;

  public ForwardingRunner(Runner real) {
    this.real = real;
  }

  @Override
  public void start(Runnable poll) {
    real.start(poll);
  }

  @Override
  public void wake() {
    real.wake();
  }

  @Override
  public void wakeAfter(long nanos) {
    real.wakeAfter(nanos);
  }

  @Override
  public void stop() {
    real.stop();
  }
}
