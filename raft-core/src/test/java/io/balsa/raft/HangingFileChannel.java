package io.balsa.raft;

import java.nio.channels.spi.AbstractInterruptibleChannel;
import java.util.concurrent.CompletableFuture;

/** Like a file on a disk that hangs: a read ignores interrupts, and an interrupt waits for it. */
public final class HangingFileChannel extends AbstractInterruptibleChannel {
  public final CompletableFuture<Void> reading = new CompletableFuture<>();
  public final CompletableFuture<Void> interrupted = new CompletableFuture<>();
  public final CompletableFuture<Void> repaired = new CompletableFuture<>();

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
