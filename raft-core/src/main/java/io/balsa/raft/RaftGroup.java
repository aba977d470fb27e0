package io.balsa.raft;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Sends commands and queries to a replicated state machine. Code that uses this interface works
 * with a {@link RaftNode} on a member, and with a {@code RaftClient} in any other process. A {@link
 * RequestCodec} converts objects to the bytes of requests.
 *
 * <p>Thread-safe. No method blocks. Each method copies its arrays. Every future completes within
 * the timeout of {@link #withTimeout}, or the {@code requestTimeout} of the builder. Every future
 * can fail with:
 *
 * <ul>
 *   <li>{@link NotExecutedException}: the request was not executed and never will be. No leader
 *       responded within the timeout, a process is overloaded, or the client is not authorized. Try
 *       again, unless the exception {@linkplain NotExecutedException#isPermanent is permanent}.
 *   <li>{@link ClosedException}: the request was not executed, because the node or client is closed
 *       or has failed.
 * </ul>
 */
public interface RaftGroup {

  /**
   * Returns a view of this object whose requests have the given timeout. The call is cheap:
   *
   * <pre>{@code
   * group.withTimeout(Duration.ofSeconds(2)).propose(command);
   * }</pre>
   *
   * @param timeout positive, at most 7 days
   * @return a view that shares the session and the lifetime of this object
   * @throws IllegalArgumentException if the timeout is out of range
   */
  RaftGroup withTimeout(Duration timeout);

  /**
   * Proposes a command, and retries it across a failover until the timeout. The cluster never
   * executes the command twice (dissertation section 6.3).
   *
   * <p>The commands of this node or client run in the order of their calls, even across failovers.
   * A failed command does not stop later ones. If its outcome is unknown, it either runs before
   * them or never runs. A command above 512 KiB is sent in parts, and later commands wait for all
   * of them. Reads and callbacks are not ordered in this way.
   *
   * <p>Under overload, a command is {@linkplain NotExecutedException#isOverload refused}: at once
   * if the memory for requests is full, or once it has spent half of its timeout waiting behind
   * earlier commands. Cancelling the future does not withdraw the command.
   *
   * <p>All calls share an implicit session, which opens on demand and closes when it is idle. Use
   * {@link #openSession} for state that must end with this process.
   *
   * @param command 0 to {@link RaftNode#maxCommandBytes()} bytes
   * @return the result of the state machine, once the command is durable on a majority and applied
   *     on the leader. A follower, also the caller's own node, may apply it later: to see the
   *     command there, use {@link #read}, or {@link #readAfter} with a {@link #token}. Do not
   *     change the array. The future can also fail with:
   *     <ul>
   *       <li>{@link CommandRejectedException}: the state machine has rejected the command.
   *       <li>{@link OutcomeUnknownException}: no result arrived within the timeout. The command
   *           may have run or may still run, even if a read shows no sign of it yet. Proposing it
   *           again submits a second command, so retry only if the command is idempotent.
   *       <li>{@link SessionLostException}: the session expired while the command was pending, so
   *           the command may have been executed once. Retry only if it is idempotent. The next
   *           command opens a new session.
   *       <li>{@link ResponseLostException}: the command was executed, but its result is lost. Do
   *           not retry it.
   *     </ul>
   *
   * @throws IllegalArgumentException if the command is too large. A client does not know the nodes'
   *     limit, so it throws only above 64 MiB. If the nodes accept less, the future fails instead
   */
  CompletableFuture<byte[]> propose(byte[] command);

  /**
   * Opens a session that stays open until the caller closes it or this process ends. The state
   * machine {@linkplain StateMachine#sessionsEnded learns of its end}, for example to release
   * locks. A cluster has at most 4,096 sessions, and one process at most half of them.
   *
   * <p>If you end the future yourself before it has the session, for example with {@code cancel} or
   * {@code orTimeout}, the session is closed. A {@code get} that times out does not end the future.
   *
   * @param sessionTimeout the cluster ends the session after this time without a keep-alive: 1
   *     second to 7 days, usually 1 minute. The time does not pass while there is no leader.
   * @return the session. The future fails with a {@link NotExecutedException} if there is no leader
   *     within the timeout, and at once if this process has its share of the sessions.
   * @throws IllegalArgumentException if the session timeout is out of range
   */
  CompletableFuture<Session> openSession(Duration sessionTimeout);

  /**
   * Runs a linearizable query (dissertation section 6.4): the result reflects every command that
   * completed before this call. A majority confirms the leader. A query writes nothing to the log.
   *
   * @param query the argument of {@link StateMachine#query}
   * @return the result of the query. If the state machine throws an exception, the future fails
   *     with a permanent {@link NotExecutedException}.
   * @throws IllegalArgumentException if a client gets a query above 4 MiB
   */
  CompletableFuture<byte[]> read(byte[] query);

  /**
   * Runs a linearizable query, which needs no majority while the leader holds a lease (dissertation
   * section 6.4.1). Without a lease, the query works like {@link #read}.
   *
   * <p>The result of a lease read can be stale if a monotonic clock deviates by more than 20 %, if
   * the members have different election timeouts, or if the clock of a suspended virtual machine
   * stood still. {@link #read} depends on no clock.
   *
   * <p>Lease reads delay each failover. For four election timeouts after a lease read, followers
   * that lose the connection to the leader wait for up to an election timeout before they elect
   * another leader. With the default election timeout, a killed leader is replaced after about 1.1
   * seconds instead of 0.15 seconds.
   *
   * @param query see {@link #read}
   * @return see {@link #read}
   */
  CompletableFuture<byte[]> leaseRead(byte[] query);

  /**
   * Queries the state of one node, which may be stale within a bound. A client asks the node that
   * it is connected to. While the state is within the bound, that node asks no other node.
   *
   * @param bound how old the state may be
   * @param query see {@link #read}
   * @return the result and its age. Fails as {@link #read} does.
   */
  CompletableFuture<StaleRead<byte[]>> staleRead(Staleness bound, byte[] query);

  /**
   * Returns a token that covers every result that this node or client has returned so far. Pass it
   * to {@link #readAfter} elsewhere to read your own writes there.
   *
   * <p>The token does not cover a command whose future has failed, even if the command was
   * executed. To cover everything that has been executed so far, complete a {@link #read} before
   * you take the token.
   *
   * @return a token for {@link #readAfter} on any node or client of the cluster
   */
  ReadToken token();

  /**
   * Queries the state of one node as soon as it is at least as recent as a token. A client asks the
   * node that it is connected to. That node needs no majority. If it is a follower and behind the
   * token, it asks the leader for its commit index.
   *
   * @param token a {@link #token} of any node or client of this cluster
   * @param query see {@link #read}
   * @return the result of the query. Fails as {@link #read} does, and with a permanent {@link
   *     NotExecutedException} if the token belongs to another cluster.
   */
  CompletableFuture<byte[]> readAfter(ReadToken token, byte[] query);

  /**
   * Waits until a query has a result. The query first runs like {@link #read}. While {@link
   * StateMachine#query} returns null, the query runs again when a command has {@linkplain
   * CommandContext#changed changed} the topic, and after the restore of a snapshot.
   *
   * <p>At most 16,384 queries can wait on a node, and half of them from one client. A client's
   * query counts against these limits until it has a result or times out, even if you cancel its
   * future.
   *
   * @param topic names the part of the state that the query reads. The state machine chooses the
   *     names.
   * @param query see {@link #read}
   * @return the first result that is not null. Fails as {@link #read} does, and with a {@link
   *     NotExecutedException} if there was no result within the timeout, or too many queries wait.
   * @throws IllegalArgumentException if a client gets a query and a topic above 2 KiB together
   */
  CompletableFuture<byte[]> readWhen(String topic, byte[] query);

  /**
   * Checks that a {@linkplain RaftNode.Builder#version version} of the state machine is active.
   * Call this method before you propose a command that earlier versions do not know. One successful
   * check is enough, because the active version never goes back, unless a backup is restored:
   *
   * <pre>{@code
   * group.requireVersion(2).thenCompose(active -> group.propose(command));
   * }</pre>
   *
   * @param version the first version that knows the command
   * @return a future that completes if the version is active. Otherwise, the future fails with a
   *     {@link NotExecutedException}: try again when all members are upgraded.
   */
  CompletableFuture<Void> requireVersion(int version);
}
