package io.balsa.raft.coordination;

import io.balsa.raft.internal.support.BackgroundLogger;
import io.balsa.raft.internal.support.Throwables;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Enforces fail-stop: an {@link Error} or unexpected exception of a callback fails the node, or
 * closes the client. The session then ends with all its claims.
 *
 * <p>Futures and scheduled executors swallow the errors of their callbacks. Without a guard, a
 * claim could lose its caller, and keep its lock for ever.
 *
 * @param onFailure ends the operation to which the callbacks belong
 */
record CallbackGuard(ClusterAccess access, Consumer<Throwable> onFailure) {
  private static final BackgroundLogger LOG = new BackgroundLogger(CallbackGuard.class);
  private static final long PAUSE_NANOS = 10_000_000;
  private static final int ROOM_BYTES = 1 << 20;

  /** Creates a guard for callbacks for which no caller waits. */
  CallbackGuard(ClusterAccess access) {
    this(access, failure -> {});
  }

  /** Runs a callback now. */
  void run(Runnable callback) {
    try {
      callback.run();
    } catch (Throwable e) {
      stop(e);
    }
  }

  /** Runs a callback with the result of a future. An exception of the future ends the operation. */
  <T extends @Nullable Object> void then(CompletableFuture<T> future, Consumer<T> callback) {
    whenComplete(
        future,
        (value, failure) -> {
          if (failure == null) {
            callback.accept(value);
          } else {
            onFailure.accept(failure);
          }
        });
  }

  /** Runs a callback with the result of a future, or with the cause of its failure. */
  <T extends @Nullable Object> void whenComplete(
      CompletableFuture<T> future, BiConsumer<T, @Nullable Throwable> callback) {
    future.handle((value, failure) -> {
      try {
        Throwable cause = failure == null ? null : Throwables.unwrap(failure);
        if (cause instanceof Error error) {
          throw error; // an earlier stage has caught it
        }
        callback.accept(value, cause);
      } catch (Throwable e) {
        stop(e);
      }
      return null;
    });
  }

  /** Fails the node or closes the client, and ends the operation. */
  void stop(Throwable cause) {
    failAccess(cause);
    LOG.error(
        "coordination failed, and has stopped its node or client; restart the process", cause);
    onFailure.accept(new IllegalStateException("coordination failed; restart the process", cause));
  }

  /** Waits while the heap is full, before work that cannot be repeated. */
  static void awaitMemory() {
    while (true) {
      try {
        ByteBuffer.allocate(ROOM_BYTES);
        return;
      } catch (OutOfMemoryError e) {
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    }
  }

  /** Waits for memory, because a node can outlast a full heap, and would keep the session alive. */
  private void failAccess(Throwable cause) {
    while (true) {
      try {
        access.fail(cause);
        return;
      } catch (OutOfMemoryError | InternalError e) { // the first use of a lambda wraps the error
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    }
  }
}
