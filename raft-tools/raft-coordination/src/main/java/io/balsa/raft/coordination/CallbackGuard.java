package io.balsa.raft.coordination;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs the callbacks of one operation, and passes each of their errors to one handler.
 *
 * <p>This package attaches no callbacks to futures in another way. A {@link CompletableFuture}
 * hides the error of a callback, and needs memory to pass a failure on. So a short lack of memory
 * would end a watch or the wait for a lock without a trace.
 *
 * @param handler continues or ends the operation. It is called again while memory is exhausted.
 */
record CallbackGuard(Consumer<Throwable> handler) {
  private static final long PAUSE_NANOS = 10_000_000;

  /** Runs a callback now. */
  void run(Runnable callback) {
    try {
      callback.run();
    } catch (Throwable e) {
      fail(e);
    }
  }

  /** Runs a callback with the result of a future. The handler gets its failure. */
  <T extends @Nullable Object> void then(CompletableFuture<T> future, Consumer<T> callback) {
    whenComplete(
        future,
        (value, failure) -> {
          if (failure == null) {
            callback.accept(value);
          } else {
            fail(failure);
          }
        });
  }

  /** Runs a callback with the result of a future, or with the cause of its failure. */
  <T extends @Nullable Object> void whenComplete(
      CompletableFuture<T> future, BiConsumer<T, @Nullable Throwable> callback) {
    future.handle(
        (value, failure) -> {
          try {
            boolean isWrapped =
                failure instanceof CompletionException && failure.getCause() != null;
            callback.accept(value, isWrapped ? failure.getCause() : failure);
          } catch (Throwable e) {
            fail(e);
          }
          return null;
        });
  }

  /** Calls the handler. */
  void fail(Throwable failure) {
    untilDone(handler, failure);
  }

  /** Like {@link CompletableFuture#thenApply}. */
  static <T extends @Nullable Object, R extends @Nullable Object> CompletableFuture<R> map(
      CompletableFuture<T> future, Function<T, R> function) {
    DependentFuture<R> result = new DependentFuture<>();
    of(result).then(result.dependOn(future), value -> result.complete(function.apply(value)));
    return result;
  }

  /** Like {@link CompletableFuture#thenCompose}. */
  static <T extends @Nullable Object, R extends @Nullable Object> CompletableFuture<R> compose(
      CompletableFuture<T> future, Function<T, CompletableFuture<R>> function) {
    CompletableFuture<R> result = new CompletableFuture<>();
    CallbackGuard guard = of(result);
    guard.then(future, value -> guard.then(function.apply(value), result::complete));
    return result;
  }

  /** Returns a guard whose errors complete a future. */
  static CallbackGuard of(CompletableFuture<?> result) {
    return new CallbackGuard(result::completeExceptionally);
  }

  /** Runs an action, and repeats it while memory is exhausted. */
  static <T> void untilDone(Consumer<T> action, T argument) {
    while (true) {
      try {
        action.accept(argument);
        return;
      } catch (Error e) { // the first use of a lambda can wrap the error
        if (!(e instanceof OutOfMemoryError || e.getCause() instanceof OutOfMemoryError)) {
          throw e;
        }
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    }
  }
}
