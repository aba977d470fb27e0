package io.balsa.raft;

import io.balsa.raft.model.Configuration;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/**
 * Administers a cluster through any of its nodes: with the {@link RaftNode} itself, or with a
 * {@code RaftAdmin} from another process. The node passes requests to the leader if necessary.
 *
 * <p>Thread-safe. No method blocks. A request ends within the {@linkplain
 * RaftNode.Builder#requestTimeout request timeout of the node}, unless its method says otherwise.
 * Every future can fail with:
 *
 * <ul>
 *   <li>{@link NotExecutedException}: nothing was changed. The message gives the reason.
 *   <li>{@link OutcomeUnknownException}: the leader was lost, or no result arrived within the
 *       timeout. The change may still happen, even if the status does not show it yet.
 *   <li>{@link ClosedException}: nothing was changed, because this object is closed or has failed.
 * </ul>
 */
public interface GroupAdmin {

  /**
   * Returns a view of this object whose requests end within the given timeout. The call is cheap. A
   * node still ends the requests of a {@code RaftAdmin} at its own timeout.
   *
   * @param timeout positive, at most 7 days
   * @return a view that shares the lifetime of this object
   * @throws IllegalArgumentException if the timeout is out of range
   */
  GroupAdmin withTimeout(Duration timeout);

  /**
   * Changes the members in one step, by joint consensus (dissertation section 4.3):
   *
   * <pre>{@code
   * admin.changeConfiguration(c -> c.withVoter("n4=host4:7000").without("n3")).join();
   * }</pre>
   *
   * <p>A new voter first receives the log, and votes when it has caught up. The default timeout is
   * therefore 60 times that of other requests. The cluster executes one membership change at a
   * time, and refuses another one in the meantime.
   *
   * @param change computes the new configuration from the current one; called at most once
   * @return a future that completes when the new configuration is committed. The future also fails
   *     with the exception of {@code change}, for example an {@link IllegalArgumentException} for
   *     an unknown member.
   */
  CompletableFuture<Void> changeConfiguration(UnaryOperator<Configuration> change);

  /**
   * Transfers leadership to another node (dissertation section 3.10), for example before you shut
   * down the leader. Commands wait during the transfer. The leader refuses more transfers in the
   * meantime, and for an election timeout after a failure.
   *
   * @param target the id of a voter
   * @return a future that completes when the current leader has stepped down
   * @throws IllegalArgumentException if the target is not a valid id
   */
  CompletableFuture<Void> transferLeadership(String target);

  /**
   * Transfers leadership to the follower with the longest log, among those whose state machine
   * keeps up.
   *
   * @return see {@link #transferLeadership(String)}
   */
  CompletableFuture<Void> transferLeadership();

  /**
   * Activates a version of the state machine even if a member has not confirmed that it runs this
   * version, for example because the member is permanently lost. After {@link #holdVersion}, this
   * call allows the automatic activation of later versions again.
   *
   * @param version at least 1, and at most the version of the leader
   * @return a future that completes when the version is active. The leader refuses the request if a
   *     connected member has an earlier version, or if a later version is active or would become
   *     active at once.
   * @throws IllegalArgumentException if the version is not positive
   */
  CompletableFuture<Void> activateVersion(int version);

  /**
   * Prevents the automatic activation of later versions of the state machine, until {@link
   * #activateVersion} is called. Meanwhile, you can downgrade all nodes to the earlier version.
   *
   * @return a future that completes when no later version can become active automatically
   */
  CompletableFuture<Void> holdVersion();

  /**
   * Takes a snapshot on the node (dissertation section 5.1). The node then compacts its log, but
   * only up to the previous snapshot and without the {@linkplain RaftNode.Builder#retainedLog
   * retained log}, so that lagging followers can still catch up. The call may therefore free no
   * disk space. Nodes also take snapshots automatically as the log grows. If the node is already
   * writing a snapshot, it takes another one afterwards.
   *
   * @return the last index that the snapshot covers, once the snapshot is durable. A {@link
   *     RaftNode} waits without a timeout, because writing a large state can take long. Fails with
   *     a {@link NotExecutedException} if the state machine or the disk fails.
   */
  CompletableFuture<Long> snapshot();
}
