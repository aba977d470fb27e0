package io.balsa.raft.internal.session;

import io.balsa.raft.ClosedException;
import io.balsa.raft.CommandRejectedException;
import io.balsa.raft.NotExecutedException;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.RaftException;
import io.balsa.raft.Session;
import io.balsa.raft.SessionLostException;
import io.balsa.raft.internal.protocol.ClientRequest;
import io.balsa.raft.internal.protocol.ClientResponse;
import io.balsa.raft.internal.protocol.SessionKey;
import io.balsa.raft.internal.support.BackgroundLogger;
import io.balsa.raft.internal.support.ServiceFuture;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;

/**
 * A session of this process. It numbers the commands, repeats them until their outcome is known,
 * and sends keep-alives.
 *
 * <ul>
 *   <li>A command without a number was never sent. It waits until the session is open, and until
 *       the cluster has room for its result.
 *   <li>The request that opens the session is repeated like a command: at each tick after an
 *       unknown outcome. The cluster ends the sessions of earlier attempts after their timeout.
 *   <li>A command keeps its number however often it is sent. A completed command is never sent
 *       again.
 *   <li>A closed or ended session stays in use until all its commands have a result.
 *   <li>A tick ends each command at its deadline, because futures swallow errors.
 * </ul>
 */
final class ClientSession implements Session {
  private static final BackgroundLogger LOG = new BackgroundLogger(Session.class);

  private static final String FULL =
      "the session had no room for the command within the timeout, because earlier commands wait."
          + " Send fewer commands at once, or give a large job a session of its own";

  /** A command without a result. */
  private static final class Command {
    final byte[] bytes;
    final long deadline;
    final ServiceFuture<byte[]> result;
    long sequence;

    /** The time of the call, or of the response to the previous part of a large command. */
    long startedAt;

    /** The number of bytes that the cluster has of a large command. */
    int received;

    boolean mayBeExecuted;

    Command(byte[] bytes, long deadline, ServiceFuture<byte[]> result) {
      this.bytes = bytes;
      this.deadline = deadline;
      this.result = result;
    }
  }

  private final Duration timeout;
  private final long secret;
  private final ClientSessions process;

  /** The service may hold the monitor of the session itself while it waits for a result. */
  private final Object monitor = new Object();

  private final Queue<Command> unsent = new ArrayDeque<>();

  /**
   * The other commands without a result, by their sequence numbers modulo the length. The numbers
   * start at 1, rise by one and are never reused.
   */
  private final Command[] sent = new Command[ClientRequest.Propose.MAX_PENDING];

  private long lastSequence;

  /** The size of the sent commands. A large one counts with one part. */
  private long sentBytes;

  /** All commands with lower sequence numbers are completed. Never decreases. */
  private volatile long completedBelow = 1;

  /** The commands that are sent again at the next tick. */
  private final Queue<Command> retries = new ArrayDeque<>();

  /** Whether the cluster may have ended the session. */
  private volatile boolean mayHaveEnded;

  /** The futures that run the actions for the end, until they are on their way to a thread. */
  private final Queue<ServiceFuture<Void>> notices = new ConcurrentLinkedQueue<>();

  private volatile SessionKey key;

  /** Null until the session is open. */
  private volatile KeepAliveSchedule keepAlives;

  private long lastTick;
  private boolean isOpening;
  private long openingDeadline;

  /** The future of a caller that has asked for this session, or null. */
  private volatile CompletableFuture<Session> promised;

  /** Whether the cluster or the process has ended the session. */
  private volatile boolean hasEnded;

  /** The reason why a command without a session failed. */
  private volatile String openFailure = "could not open a session within the timeout";

  /** Whether a thread sends the unsent commands. */
  private boolean isSending;

  /** The reason why the session accepts no commands, or null. */
  private volatile RaftException closedBy;

  /** Whether the session is closed, and a caller has found that all commands have a result. */
  private volatile boolean isFinished;

  ClientSession(Duration timeout, long secret, ClientSessions process) {
    this.timeout = timeout;
    this.secret = secret;
    this.process = process;
    lastTick = process.clock.now();
  }

  // ---- opening

  CompletableFuture<Session> openForCaller(long deadline) {
    CompletableFuture<Session> opened = new CompletableFuture<>();
    synchronized (monitor) {
      openingDeadline = deadline;
      promised = opened;
      if (closedBy != null) {
        return CompletableFuture.failedFuture(closedBy);
      }
    }
    sendUnsent();
    return opened;
  }

  /** Returns whether a caller waits for this session. */
  private boolean isAwaited() {
    return promised != null && !promised.isDone();
  }

  /** Ends the wait of a caller for this session. */
  private void failOpening() {
    if (isAwaited()) {
      close(new NotExecutedException(openFailure));
    }
  }

  /** If the request waited for a leader for long, a keep-alive confirms the new session. */
  private void open(ClientRequest.SessionRequest request, long deadline) {
    KeepAliveSchedule schedule = new KeepAliveSchedule(timeout, process.clock.now());
    process
        .access
        .execute(request, deadline)
        .whenComplete(
            (response, failure) -> {
              if (key != null) {
                return; // a later attempt was faster
              } else if (failure != null) {
                onOpenFailed(request, failure, deadline);
                return;
              }
              SessionKey created =
                  request instanceof ClientRequest.KeepAlive keepAlive
                      ? keepAlive.session()
                      : new SessionKey(((ClientResponse.Opened) response).session(), secret);
              if (schedule.isConfirmed(process.clock.now())) {
                keepAlives = schedule;
                key = created;
                if (promised != null) {
                  promised.complete(this);
                }
                sendUnsent();
                closeIfIdle();
              } else {
                open(new ClientRequest.KeepAlive(created, 1), deadline);
              }
            });
  }

  /**
   * A refusal to open ends the session. Otherwise, the next tick tries again while time is left.
   */
  private void onOpenFailed(
      ClientRequest.SessionRequest request, Throwable failure, long deadline) {
    RaftException why =
        failure instanceof RaftException e && !e.mayBeExecuted()
            ? e
            : new NotExecutedException("could not open a session: " + failure.getMessage());
    openFailure = why.getMessage();
    boolean isTimeout = process.clock.hasPassed(deadline);
    boolean isRetryable =
        request instanceof ClientRequest.KeepAlive
            || failure instanceof RaftException e && e.mayBeExecuted();
    boolean isShared = promised == null; // its later commands have later deadlines
    if (isTimeout ? !isShared : !isRetryable) {
      end(why);
      return;
    }
    failUnsent(command -> process.clock.hasPassed(command.deadline), why);
    synchronized (monitor) {
      isOpening = false;
    }
  }

  /** Returns whether the cluster had the session at some time. */
  boolean wasOpened() {
    return key != null;
  }

  // ---- the caller

  @Override
  public long id() {
    return key.id();
  }

  @Override
  public boolean isOpen() {
    if (mayHaveEnded || !keepAlives.isConfirmed(process.clock.now())) {
      announceEnd();
    }
    return !mayHaveEnded;
  }

  /** Returns whether the cluster has the session, or will have it. */
  boolean acceptsCommands(long now) {
    return !mayHaveEnded && (keepAlives == null || keepAlives.isConfirmed(now));
  }

  /** Returns whether all commands have a result. */
  boolean isIdle() {
    synchronized (monitor) {
      return unsent.isEmpty() && completedBelow > lastSequence;
    }
  }

  @Override
  public void onEnd(Runnable action) {
    Objects.requireNonNull(action, "action");
    ServiceFuture<Void> notice = new ServiceFuture<>(process.callbacks);
    notice.prioritize();
    notice.thenRun(() -> run(action));
    notices.add(notice);
    if (mayHaveEnded) {
      announceEnd();
    }
  }

  private void announceEnd() {
    mayHaveEnded = true;
    ServiceFuture<Void> notice;
    while ((notice = notices.peek()) != null) {
      notice.succeed(null);
      notices.remove(notice);
    }
  }

  private void run(Runnable action) {
    try {
      action.run();
    } catch (Throwable e) {
      LOG.warn("an action for the end of session {} threw an exception", key, e);
    }
  }

  @Override
  public CompletableFuture<byte[]> propose(byte[] command) {
    return propose(command, process.clock.deadline());
  }

  @Override
  public CompletableFuture<byte[]> propose(byte[] command, Duration limit) {
    return propose(command, process.clock.deadline(limit));
  }

  CompletableFuture<byte[]> propose(byte[] bytes, long deadline) {
    String problem = process.limits.sizeProblem(bytes.length);
    if (problem != null) {
      throw new IllegalArgumentException(problem);
    }
    byte[] copy;
    try {
      copy = process.limits.copy(bytes);
    } catch (NotExecutedException refusal) {
      process.access.onFailed(refusal);
      return CompletableFuture.failedFuture(refusal);
    }
    Command command = new Command(copy, deadline, new ServiceFuture<>(process.callbacks));
    command.startedAt = process.clock.now();
    synchronized (monitor) {
      RaftException refusal = closedBy == null ? process.refusal : closedBy;
      if (refusal != null) {
        process.limits.release(copy);
        return CompletableFuture.failedFuture(refusal);
      }
      unsent.add(command);
    }
    sendUnsent();
    return command.result;
  }

  @Override
  public void close() {
    close(new ClosedException("session " + key + " is closed", null));
  }

  /**
   * Refuses further commands for this reason. The first caller itself tells the cluster about an
   * idle session, because it may close its node next.
   */
  void close(RaftException why) {
    if (isAwaited()) {
      promised.completeExceptionally(why); // first, because no tick reaches a removed session
    }
    boolean isIdle;
    boolean isFirst;
    synchronized (monitor) {
      closedBy = closedBy == null ? why : closedBy;
      isIdle = isIdle();
      isFirst = isIdle && !isFinished;
      isFinished = isIdle;
    }
    announceEnd();
    if (isFirst && !hasEnded) {
      closeInCluster();
    }
    if (isIdle) {
      process.remove(this);
    }
  }

  // ---- commands

  /** Sends the commands for whose results the cluster has room. */
  private void sendUnsent() {
    synchronized (monitor) {
      if (isSending || key != null && unsent.isEmpty()) {
        return; // the other thread sends all, or nothing waits
      }
      isSending = true;
    }
    try {
      Command next;
      while ((next = nextUnsent()) != null) {
        send(next);
      }
    } catch (Throwable e) {
      synchronized (monitor) {
        isSending = false; // the next tick continues
      }
      throw e;
    }
  }

  private Command nextUnsent() {
    long deadline;
    synchronized (monitor) {
      boolean hasRoom = lastSequence - completedBelow < sent.length - 1;
      hasRoom &= sentBytes <= process.limits.windowBytes;
      isSending = key != null && !unsent.isEmpty() && hasRoom && !hasEnded;
      if (isSending) {
        Command next = unsent.remove();
        next.sequence = ++lastSequence;
        sentBytes += weight(next);
        sent[(int) (lastSequence % sent.length)] = next;
        return next;
      } else if (key != null || isOpening || hasEnded || unsent.isEmpty() && !isAwaited()) {
        return null;
      }
      isOpening = true;
      deadline = unsent.isEmpty() ? openingDeadline : unsent.element().deadline;
      openingDeadline = deadline;
    }
    open(new ClientRequest.OpenSession(timeout.toMillis(), secret), deadline);
    return null;
  }

  private int weight(Command command) {
    return Math.min(command.bytes.length, process.limits.partBytes);
  }

  private void send(Command command) {
    long sentAt = process.clock.now();
    process
        .access
        .propose(next(command), command.startedAt, command.deadline)
        .whenComplete(
            (response, failure) -> {
              if (failure == null) {
                keepAlives.prolonged(sentAt);
              }
              settle(command, response, failure);
            });
  }

  private ClientRequest.Propose next(Command command) {
    return ClientRequest.Propose.next(
        key,
        command.sequence,
        completedBelow,
        command.bytes,
        command.received,
        process.limits.partBytes);
  }

  private void settle(Command command, ClientResponse response, Throwable failure) {
    if (response instanceof ClientResponse.Received part) {
      command.received = part.bytes();
      command.startedAt = process.clock.now();
      send(command);
      return;
    }
    if (failure instanceof SessionLostException lost) {
      end(lost);
    }
    command.mayBeExecuted |= failure instanceof OutcomeUnknownException;
    boolean isRetryable =
        failure instanceof OutcomeUnknownException
            || failure instanceof NotExecutedException refusal && !refusal.isPermanent();
    if ((command.mayBeExecuted || command.received > 0)
        && isRetryable
        && !process.clock.hasPassed(command.deadline)
        && retryAtNextTick(command)) {
      return;
    }
    finish(command, response, failure);
  }

  private boolean retryAtNextTick(Command command) {
    synchronized (monitor) {
      return !hasEnded && retries.add(command);
    }
  }

  private void finish(Command command, ClientResponse response, Throwable failure) {
    byte[] value = failure == null ? ((ClientResponse.Executed) response).response() : null;
    Throwable why = explain(command, failure);
    synchronized (monitor) {
      int place = (int) (command.sequence % sent.length);
      if (sent[place] != command) {
        return;
      }
      sent[place] = null;
      sentBytes -= weight(command);
      while (completedBelow <= lastSequence && sent[(int) (completedBelow % sent.length)] == null) {
        completedBelow++;
      }
    }
    complete(command, value, why);
    sendUnsent();
    closeIfIdle();
  }

  /** Passes the outcome to the caller. */
  private void complete(Command command, byte[] value, Throwable why) {
    process.limits.release(command.bytes);
    if (why == null) {
      command.result.succeed(value);
    } else {
      command.result.fail(why);
    }
  }

  /** A command that may be in the log is never reported as not executed. */
  private static Throwable explain(Command command, Throwable failure) {
    boolean contradicts =
        failure instanceof NotExecutedException || failure instanceof ClosedException;
    return command.mayBeExecuted && contradicts && !(failure instanceof CommandRejectedException)
        ? new OutcomeUnknownException(
            "an earlier attempt may have executed the command, and the last attempt failed: "
                + failure.getMessage())
        : failure;
  }

  // ---- time

  /** Commands that fail again wait for the next tick. */
  void tick(long now) {
    long before = lastTick;
    if (hasExpiredCommand(now)) { // the exceptions are too expensive for each tick
      failExpired(now, before);
    }
    closeIfIdle();
    boolean isLate;
    synchronized (monitor) {
      isOpening &= before - openingDeadline < 0;
      isLate = promised != null && !isOpening && now - openingDeadline >= 0;
    }
    if (isLate) {
      failOpening();
    }
    lastTick = now;
    take(retries).forEach(this::send);
    sendUnsent();
    if (key != null && !hasEnded) {
      isOpen(); // runs the actions if it has ended
      sendKeepAlive(now);
    }
  }

  private boolean hasExpiredCommand(long now) {
    synchronized (monitor) {
      for (long sequence = completedBelow; sequence <= lastSequence; sequence++) {
        Command command = sent[(int) (sequence % sent.length)];
        if (command != null && now - command.deadline >= 0) {
          return true;
        }
      }
      return unsent.stream().anyMatch(command -> now - command.deadline >= 0);
    }
  }

  private void failExpired(long now, long before) {
    RaftException why =
        key == null ? new NotExecutedException(openFailure) : NotExecutedException.overload(FULL);
    failUnsent(command -> now - command.deadline >= 0, why);
    // Each request has a result one tick after its deadline, unless an error has lost the result.
    failSent(
        command -> before - command.deadline >= 0,
        new OutcomeUnknownException("the command had no result within its timeout"));
  }

  private void sendKeepAlive(long now) {
    if (keepAlives.isDue(now)) {
      keepAlives.sent(now);
      process
          .access
          .execute(new ClientRequest.KeepAlive(key, completedBelow), process.clock.deadline())
          .whenComplete((done, failure) -> onKeepAlive(failure, now));
    }
  }

  private void onKeepAlive(Throwable failure, long sentAt) {
    if (failure == null) {
      keepAlives.prolonged(sentAt);
    } else if (failure instanceof SessionLostException lost) {
      end(lost);
    }
  }

  /** Fails some unsent commands, and reports each of them. */
  private void failUnsent(Predicate<Command> isOver, RaftException why) {
    List<Command> over;
    synchronized (monitor) {
      over = new ArrayList<>(unsent.size());
      unsent.removeIf(command -> isOver.test(command) && over.add(command));
    }
    for (Command command : over) {
      process.access.onFailed(why);
      complete(command, null, why);
    }
    closeIfIdle();
  }

  private void failSent(Predicate<Command> isOver, RaftException why) {
    List<Command> over = new ArrayList<>();
    synchronized (monitor) {
      for (long sequence = completedBelow; sequence <= lastSequence; sequence++) {
        Command command = sent[(int) (sequence % sent.length)];
        if (command != null && isOver.test(command)) {
          over.add(command);
        }
      }
    }
    over.forEach(command -> finish(command, null, why));
  }

  private List<Command> take(Queue<Command> commands) {
    synchronized (monitor) {
      List<Command> taken = new ArrayList<>(commands);
      commands.clear();
      return taken;
    }
  }

  // ---- the end

  /** Ends the session in this process, because the cluster or the process has ended it. */
  void end(RaftException why) {
    hasEnded = true;
    close(why);
    take(retries).forEach(command -> finish(command, null, why));
    failUnsent(
        command -> true,
        why.mayBeExecuted()
            ? new NotExecutedException("the command was not sent: " + why.getMessage())
            : why);
  }

  /** Ends the commands whose results an error has lost. No more ticks follow. */
  void abandon() {
    failOpening();
    failSent(
        command -> true,
        new OutcomeUnknownException("the command had no result before the end of its session"));
  }

  private void closeIfIdle() {
    RaftException why = closedBy;
    if (why != null) {
      close(why);
    }
  }

  void closeInCluster() {
    announceEnd(); // before the cluster frees the locks of the session
    if (key != null) {
      process.access.execute(new ClientRequest.CloseSession(key), process.clock.deadline());
    }
  }
}
