package io.balsa.raft;

import java.nio.channels.spi.AbstractInterruptibleChannel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Like a file on a disk that hangs: a read ignores interrupts, and an interrupt waits for it. */
public final class HangingFileChannel extends AbstractInterruptibleChannel {
  public final CompletableFuture<Void> reading = new CompletableFuture<>();
  public final CompletableFuture<Void> interrupted = new CompletableFuture<>();

  /** Times out, so that a failed test leaves no thread spinning, or stuck in an interrupt. */
  public final CompletableFuture<Void> repaired =
      new CompletableFuture<Void>().orTimeout(5, TimeUnit.MINUTES);

  public void read() throws Exception {
    begin();
    try {
      reading.complete(null);
      while (!repaired.isDone()) {
        Thread.yield(); // a thread in a system call is RUNNABLE, too
      }
    } finally {
      end(true);
    }
  }

  @Override
  protected void implCloseChannel() {
    interrupted.complete(null);
    repaired.join();
  }
}
