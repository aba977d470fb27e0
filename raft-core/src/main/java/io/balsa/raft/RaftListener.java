package io.balsa.raft;

import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.status.NodeStatus;
import org.jspecify.annotations.Nullable;

/**
 * Receives a notification when a node gains or loses the leadership, or when the leader, the
 * members or the health of the node change. Register a listener with {@link
 * RaftNode.Builder#listener} or {@link RaftNode#addListener}. To run a task on the leader only, use
 * a {@link LeaderTask}.
 *
 * <ul>
 *   <li>The first calls to a new listener report the current state. Each later call reports a
 *       change.
 *   <li>The node calls one method of a listener at a time, on one of its own threads.
 *   <li>If a listener blocks, the node still calls the other listeners. If a listener throws an
 *       exception, the node logs it and continues. After an exception in {@link #leadershipGained},
 *       the status reports a problem until the leadership ends.
 *   <li>A slow listener may miss intermediate states, but always gets the latest state.
 *   <li>{@link RaftNode#close} and {@link RaftHost#close} may return before the last calls.
 * </ul>
 *
 * <p>An {@link Error} from a listener or a task, such as a failed static initializer, is treated
 * like an exception, because the same bug would otherwise stop one node after the other. Only an
 * {@link OutOfMemoryError} is <em>fatal</em> and fails the node.
 */
public interface RaftListener {

  /**
   * Called when this node has become the leader and knows all commands that earlier leaders
   * committed (dissertation section 6.4). Its state machine may not have applied these commands
   * yet, so get the state with {@link RaftNode#read(java.util.function.Function)}.
   *
   * <p>The term is a fencing token. Two nodes can believe that they are the leader, because an old
   * leader may notice late that it was replaced, for example after a pause of its process. Send the
   * term to each external resource that only the leader may change. The resource must store the
   * highest term that it has received, and refuse requests with a lower term.
   *
   * @param term the term of the leadership, higher than that of every earlier leader. After a pause
   *     of the event loop, this node can gain the leadership again in the same term
   */
  default void leadershipGained(long term) {}

  /**
   * Called when this node is no longer the leader, once after each {@link #leadershipGained}.
   * Possible reasons are another leader, a lost connection to the majority, a failure of the
   * storage or the node, a silent event loop, and {@link RaftNode#close}.
   *
   * @param term the term of the lost leadership
   */
  default void leadershipLost(long term) {}

  /**
   * Called when this node has found another leader, or knows no leader any more.
   *
   * @param leader see {@link NodeStatus#leader()}
   */
  default void leaderChanged(@Nullable NodeId leader) {}

  /**
   * Called when the log of this node has a new configuration. A membership change first leads to a
   * joint configuration. A new leader may undo a configuration that is not committed yet.
   *
   * @param configuration see {@link NodeStatus#configuration()}
   */
  default void configurationChanged(Configuration configuration) {}

  /**
   * Called when the health of this node or the description of its problem has changed.
   *
   * @param health see {@link NodeStatus#health()}
   */
  default void healthChanged(NodeStatus.Health health) {}
}
