package io.balsa.raft;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A session between this application and the cluster. The cluster executes each command of a
 * session exactly once (dissertation section 6.3), even if the node must send the command again
 * after the loss of a leader or a message.
 *
 * <p>A session survives leader changes and restarts of other nodes, but not a restart of this node.
 * After a restart of this node, the application must open another session. The node keeps the
 * session alive. If it cannot reach the cluster for two thirds of the session timeout, the session
 * ends. Close a session that you no longer need.
 *
 * <p>Thread-safe. No method blocks. The commands of a session run in the order of their calls, as
 * for {@link RaftGroup#propose}.
 */
public interface Session extends AutoCloseable {
  /**
   * Returns the id of the session, which is unique in the cluster.
   *
   * @return the index of the log entry that opened the session
   */
  long id();

  /**
   * Proposes a command. The cluster executes the command exactly once, even if the node must send
   * it several times.
   *
   * @param command 0 to {@link RaftNode#maxCommandBytes()} bytes; copied
   * @return the response of the state machine. The future fails with:
   *     <ul>
   *       <li>{@link CommandRejectedException}: the state machine has rejected the command.
   *       <li>Another {@link NotExecutedException}: the node is overloaded, or found no leader
   *           within the timeout. Proposing again is safe, but the command then runs after later
   *           ones.
   *       <li>{@link OutcomeUnknownException}: no result within the timeout. The command may have
   *           been executed once, or may be executed later, so retry only if it is idempotent.
   *       <li>{@link SessionLostException}: the session expired, and the command may have been
   *           executed. Open another session, and retry only an idempotent command.
   *       <li>{@link ResponseLostException}: the command was executed, its response is lost.
   *       <li>{@link ClosedException}: the session or the node is closed.
   *     </ul>
   *
   * @throws IllegalArgumentException if the command is too large
   */
  CompletableFuture<byte[]> propose(byte[] command);

  /**
   * Proposes a command, which the cluster executes exactly once, with the given timeout.
   *
   * @param command see {@link #propose(byte[])}
   * @param timeout positive, at most 7 days; {@link #propose(byte[])} uses the request timeout of
   *     the node
   * @return see {@link #propose(byte[])}
   * @throws IllegalArgumentException if the command is too large, or the timeout is out of range
   */
  CompletableFuture<byte[]> propose(byte[] command, Duration timeout);

  /**
   * Returns whether the session is certain to be still open in the cluster. That is the case for
   * two thirds of the session timeout, counted from when the latest confirmed keep-alive was sent.
   * The cluster waits for the whole timeout, so this process learns that it has lost the session
   * before another process can, for example, take over its locks. This requires monotonic clocks
   * that are each wrong by at most 20 %.
   *
   * <p>The method only reads the monotonic clock, so its result is also correct immediately after a
   * pause of the process. Once the result is false, it stays false, and the session ends in the
   * cluster, too: pending commands still get their outcomes, and new ones soon fail with a {@link
   * SessionLostException}.
   *
   * @return true while the session is certainly open
   */
  boolean isOpen();

  /**
   * Runs an action once when {@link #isOpen} becomes false, within 1/25 of an election timeout if
   * the process runs. If the session has already ended, the action runs soon. The action runs on a
   * thread for callbacks, before the callbacks that wait, and never on a {@code callbackExecutor}.
   *
   * @param action for example interrupts a task that needs the session. The node logs its
   *     exceptions.
   */
  void onEnd(Runnable action);

  /**
   * Ends the session. Pending commands still get their responses, and new commands are refused. If
   * this node cannot reach the cluster, the cluster forgets the session after the session timeout.
   */
  @Override
  void close();
}
