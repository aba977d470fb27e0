package io.balsa.raft.spi;

import java.util.concurrent.Executor;

/** Lets {@link Interrupts} start no thread until it is closed. */
public final class ThreadShortage implements AutoCloseable {
  private final Executor before = Interrupts.newThreads;

  public ThreadShortage() {
    Interrupts.newThreads =
        task -> {
          throw new OutOfMemoryError("unable to create native thread");
        };
  }

  @Override
  public void close() {
    Interrupts.newThreads = before;
  }
}
