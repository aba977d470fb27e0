package io.balsa.raft.internal.fakes;

import io.balsa.raft.internal.environment.Runner;

/** A runner that never polls; tests call the poll method. */
public class IdleRunner implements Runner {
  @Override
  public void start(Runnable poll) {}

  @Override
  public void wake() {}

  @Override
  public void stop() {}
}
