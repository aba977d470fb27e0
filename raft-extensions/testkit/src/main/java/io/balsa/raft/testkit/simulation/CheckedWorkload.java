package io.balsa.raft.testkit.simulation;

import io.balsa.raft.RaftNode;
import io.balsa.raft.StateMachine;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Reports an error of the workload under the name of the method that caused it. */
final class CheckedWorkload<M extends StateMachine, S, I, O> implements Workload<M, S, I, O> {
  private final Workload<M, S, I, O> workload;

  CheckedWorkload(Workload<M, S, I, O> workload) {
    this.workload = workload;
  }

  private static <T> T call(String method, Callable<T> body) {
    try {
      return body.call();
    } catch (Exception | StackOverflowError | AssertionError e) {
      throw new AssertionError("the workload's " + method + " throws an exception: " + e, e);
    }
  }

  private static <T> T call(String method, @Nullable Object input, Callable<T> body) {
    T result = call(method, body);
    if (result == null) {
      throw new AssertionError(
          "the workload's " + method + " returns null" + (input == null ? "" : " for " + input));
    }
    return result;
  }

  @Override
  public M stateMachine() {
    return call("stateMachine", null, workload::stateMachine);
  }

  @Override
  public I next(RandomGenerator random) {
    return call("next", null, () -> workload.next(random));
  }

  @Override
  public CompletableFuture<O> execute(RaftNode<M> node, I input) {
    return call("execute", input, () -> workload.execute(node, input));
  }

  /** Most workloads implement only {@code execute}, which is then called here too. */
  @Override
  public CompletableFuture<O> executeByLease(RaftNode<M> node, I input) {
    return call("execute (by lease)", input, () -> workload.executeByLease(node, input));
  }

  @Override
  public byte @Nullable [] command(I input) {
    return call("command", () -> workload.command(input));
  }

  @Override
  public void end(RaftNode<M> node) {
    call(
        "end",
        () -> {
          workload.end(node);
          return null;
        });
  }

  @Override
  public boolean hasSettled(M machine) {
    return call("hasSettled", () -> workload.hasSettled(machine));
  }

  @Override
  public boolean mayBeOnDisk() {
    return call("mayBeOnDisk", workload::mayBeOnDisk);
  }

  @Override
  public @Nullable Object state(M machine) {
    Object state = call("state", () -> workload.state(machine));
    boolean comparesByIdentity = state == null || state instanceof Enum;
    if (!comparesByIdentity && state.hashCode() == System.identityHashCode(state)) {
      throw new AssertionError(
          "the workload's state returns a "
              + state.getClass().getTypeName()
              + ", which does not override equals and hashCode");
    }
    return state;
  }

  // ---- the model

  @Override
  public S initial() {
    return call("initial", workload::initial);
  }

  @Override
  public Step<S, O> step(S state, I input) {
    return call("step", input, () -> workload.step(state, input));
  }

  @Override
  public @Nullable Object key(I input) {
    return call("key", () -> workload.key(input));
  }

  @Override
  public boolean isReadOnly(I input) {
    return call("isReadOnly", () -> workload.isReadOnly(input));
  }

  @Override
  public boolean accepts(I input, @Nullable O specified, @Nullable O observed) {
    return call("accepts", () -> workload.accepts(input, specified, observed));
  }
}
