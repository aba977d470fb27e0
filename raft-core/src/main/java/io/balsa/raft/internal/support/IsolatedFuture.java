package io.balsa.raft.internal.support;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A future whose {@code get} and {@code join} never run another task on the waiting thread. Nor do
 * those of its dependent stages.
 *
 * <p>A thread of the common pool that waits for a plain {@link CompletableFuture} runs other
 * asynchronous stages meanwhile, inside all locks that it holds. The JDK does so only if {@link
 * #defaultExecutor} is the pool itself, so this class hides the pool behind another object.
 * Asynchronous stages still run there.
 *
 * @param <T> the type of the result
 */
public class IsolatedFuture<T extends @Nullable Object> extends CompletableFuture<T> {
  private static final Executor ASYNC = new CompletableFuture<Void>().defaultExecutor()::execute;

  /** Creates an incomplete future. */
  public IsolatedFuture() {}

  @Override
  public final Executor defaultExecutor() {
    return ASYNC;
  }

  @Override
  public <U> CompletableFuture<U> newIncompleteFuture() {
    return new IsolatedFuture<>();
  }
}
