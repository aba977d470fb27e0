package io.balsa.raft.testkit.simulation;

import io.balsa.raft.RaftNode;
import io.balsa.raft.StateMachine;
import io.balsa.raft.testkit.history.Model;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Describes the state machine and the clients for a {@link Simulation}. The {@link Model} describes
 * the results that the clients may get.
 *
 * @param <M> the state machine
 * @param <S> the state of the model
 * @param <I> the input of a request
 * @param <O> the result of a request
 */
public interface Workload<M extends StateMachine, S, I, O> extends Model<S, I, O> {

  /**
   * Creates a state machine in its initial state.
   *
   * @return a new instance on each call
   */
  M stateMachine();

  /**
   * Creates the input of the next request.
   *
   * @param random the only permitted source of randomness
   * @return the input, not null
   */
  I next(RandomGenerator random);

  /**
   * Sends a request, for example with {@link RaftNode#propose} or {@code read}, and returns without
   * blocking. The simulation has one thread: do not wait, start a thread, or use a timer.
   *
   * <p>The future may fail with:
   *
   * <ul>
   *   <li>{@code NotExecutedException} or {@code ClosedException}: the request was not executed;
   *   <li>{@code OutcomeUnknownException}, {@code SessionLostException} or {@code
   *       ResponseLostException}: the request may have been executed;
   *   <li>any other exception fails the seed.
   * </ul>
   *
   * @param node any node of the cluster
   * @param input the request
   * @return a future of the result
   */
  CompletableFuture<O> execute(RaftNode<M> node, I input);

  /**
   * Returns the command that {@link #execute} proposes for a request.
   *
   * <p>With the command, the check of linearizability can use the order of the log. Without this
   * order, the check may find no verdict if an operation shows its effect much later, as in a
   * queue.
   *
   * @param input the request
   * @return the command; null if the request proposes none, or not always the same
   */
  default byte @Nullable [] command(I input) {
    return null;
  }

  /**
   * Releases the clients' resources at a node, such as open sessions. Called once at each node,
   * after the last request.
   *
   * @param node a node of the cluster
   */
  default void end(RaftNode<M> node) {}

  /**
   * Returns whether a state machine has reached the state that it should have once all clients are
   * gone. For example, a lock service holds no locks then. The simulation calls this method after
   * {@link #end}, and fails if a state machine does not settle within a minute of virtual time.
   *
   * @param machine the state machine of a node
   * @return true unless overridden
   */
  default boolean hasSettled(M machine) {
    return true;
  }

  /**
   * Sends a request like {@link #execute}, but reads with {@link RaftNode#leaseRead} in place of
   * {@link RaftNode#read}. Some seeds call this method for most requests, including writes.
   * Override it to test lease reads; by default, it calls {@code execute}.
   *
   * @param node any node of the cluster
   * @param input the request
   * @return a future of the result
   */
  default CompletableFuture<O> executeByLease(RaftNode<M> node, I input) {
    return execute(node, input);
  }

  /**
   * Returns whether the simulation may treat the state machines as if they kept their state on disk
   * (see {@link StateMachine#appliedIndex()}). If this method returns true, the state survives the
   * end of the process in some seeds.
   *
   * @return false unless overridden
   */
  default boolean mayBeOnDisk() {
    return false;
  }

  /**
   * Returns the whole state of a state machine, for comparison between nodes.
   *
   * <p>The states of all nodes that have applied the same commands must be equal, even after a
   * restore from a snapshot. The comparison uses {@code hashCode} and {@code equals}. The
   * comparison also finds errors that do not affect any result, such as a field that is missing in
   * the snapshot. This method may be slow.
   *
   * @param machine a state machine
   * @return its state, with {@code equals} and {@code hashCode}; or null to skip the comparison
   */
  @Nullable Object state(M machine);
}
