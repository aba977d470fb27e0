package io.balsa.raft.internal.clientsession;

import io.balsa.raft.internal.protocol.ClientRequest;
import io.balsa.raft.internal.protocol.ClientResponse;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One transmission of a command, or of a part of it. Times are of the monotonic clock.
 *
 * <p>It ends in two steps, so that the responses of a run can reach their session together: any
 * thread {@linkplain #respond adds the response}, and later runs the {@link #delivery}. If that
 * thread is held up in between, the next tick of the session delivers the response.
 */
@NullMarked
public final class Attempt {
  final PendingCommand command;
  final ClientRequest.Propose request;
  final int number;
  final long sentAt;

  /** Whether the previous attempt had no response in time. */
  final boolean isProbe;

  private final ClientSession session;

  @Nullable ClientResponse response;
  @Nullable Throwable failure;

  Attempt(
      ClientSession session,
      PendingCommand command,
      ClientRequest.Propose request,
      long sentAt,
      boolean isProbe) {
    this.session = session;
    this.command = command;
    this.request = request;
    this.sentAt = sentAt;
    this.isProbe = isProbe;
    number = command.attempts;
  }

  public ClientRequest.Propose request() {
    return request;
  }

  /** Returns the time since which the caller has waited. */
  public long calledAt() {
    return command.calledAt;
  }

  public long deadline() {
    return command.deadline;
  }

  /** Adds either a response or a failure to the session, once. */
  public void respond(@Nullable ClientResponse newResponse, @Nullable Throwable newFailure) {
    response = newResponse;
    failure = newFailure;
    session.addResponse(this);
  }

  /** Returns the task that delivers all responses of the session; the same for all its attempts. */
  public Runnable delivery() {
    return session.delivery;
  }
}
