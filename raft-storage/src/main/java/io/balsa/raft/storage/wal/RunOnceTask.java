package io.balsa.raft.storage.wal;

import io.balsa.raft.internal.support.IsolatedFuture;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A task that runs once, on the first thread that needs it. Other threads wait for it without being
 * interruptible, and get the same outcome. {@link SharedFsync} explains its use.
 */
final class RunOnceTask {
  private final SharedLog.Write action;
  private final AtomicBoolean started = new AtomicBoolean();
  private final CompletableFuture<Throwable> failure = new IsolatedFuture<>();

  RunOnceTask(SharedLog.Write action) {
    this.action = action;
  }

  private void run() {
    try {
      action.run();
      failure.complete(null);
    } catch (IOException | RuntimeException | Error e) {
      failure.complete(e);
    }
  }

  /** Returns once the task is done. Runs it if no thread has started it. */
  void await() throws IOException {
    if (started.compareAndSet(false, true)) {
      run();
    }
    switch (failure.join()) {
      case null -> {}
      case Error error -> throw error;
      case IOException e -> throw e;
      case Throwable e -> throw new IOException(e);
    }
  }
}
