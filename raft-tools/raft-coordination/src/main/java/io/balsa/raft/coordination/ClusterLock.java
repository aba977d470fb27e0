package io.balsa.raft.coordination;

import io.balsa.raft.ClosedException;
import io.balsa.raft.coordination.CoordinationCommand.Acquire;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;

/**
 * A lock or a semaphore for all processes of the cluster. Callers get the lock in the order in
 * which their requests reach the cluster. A lock is not reentrant: a caller that has the lock waits
 * if it acquires it again.
 *
 * <p>Thread-safe. A free lock needs no memory, so its name can contain the id of an order or a
 * user.
 */
public final class ClusterLock {
  static final Duration UNLIMITED = Duration.ofSeconds(Long.MAX_VALUE);

  private final RequestSender sender;
  private final ReentrantAdapter.Owners owners;
  private final Acquire command;

  ClusterLock(RequestSender sender, ReentrantAdapter.Owners owners, Acquire command) {
    this.sender = sender;
    this.owners = owners;
    this.command = command;
  }

  /**
   * Waits until this caller gets the lock, also while the cluster has no leader.
   *
   * @return the grant; close it to release the lock
   * @throws InterruptedException if the thread is interrupted; the caller leaves the queue
   * @throws ClosedException if the node or the {@link Coordination} is closed
   */
  public Grant acquire() throws InterruptedException {
    return await(acquireAsync(), UNLIMITED);
  }

  /**
   * Waits up to a time limit for the lock.
   *
   * <p>The caller leaves the queue shortly before the limit, so that the lock does not pass to a
   * caller that has given up. This takes four times the latency of a command from the limit, but at
   * most a quarter of it, and at most a second.
   *
   * @param limit the time limit. With zero, the call works like {@link #tryAcquire()}, which waits
   *     up to 10 seconds for the cluster. With a negative limit, the call does not wait.
   * @return the grant; or null if another caller had the lock, or if the cluster did not respond
   *     within the limit
   * @throws InterruptedException see {@link #acquire}
   * @throws ClosedException see {@link #acquire}
   */
  public @Nullable Grant tryAcquire(Duration limit) throws InterruptedException {
    return limit.isZero() ? tryAcquire() : await(request(limit), limit);
  }

  /** Requests the lock for a caller that cancels the future after a time limit. */
  CompletableFuture<Grant> request(Duration limit) {
    return Acquisition.start(sender, command, limit);
  }

  /**
   * Acquires the lock if it is free.
   *
   * @return the grant; or null if another caller has the lock, or if the cluster does not respond
   *     within 10 seconds
   * @throws InterruptedException see {@link #acquire}
   * @throws ClosedException see {@link #acquire}
   */
  public @Nullable Grant tryAcquire() throws InterruptedException {
    return tryAcquireIfFree(Coordination.SHORTEST_SESSION);
  }

  /**
   * Works like {@link #tryAcquire()}, with another time limit for the response of the cluster.
   * Unlike {@link #tryAcquire(Duration)}, the call never waits for another caller.
   *
   * @param limit the positive time limit. If the call reaches it, a warning is logged.
   * @return the grant; or null if another caller has the lock, or if the cluster does not respond
   *     within the limit
   * @throws IllegalArgumentException if the limit is not positive
   * @throws InterruptedException see {@link #acquire}
   * @throws ClosedException see {@link #acquire}
   */
  public @Nullable Grant tryAcquireIfFree(Duration limit) throws InterruptedException {
    if (limit.isNegative() || limit.isZero()) {
      throw new IllegalArgumentException("limit must be positive: " + limit);
    }
    CompletableFuture<Grant> request = tryAcquireAsync();
    Grant grant = await(request, limit);
    logTimeout(request, limit);
    return grant;
  }

  @Nullable Grant tryAcquireUninterruptibly() {
    CompletableFuture<Grant> request = tryAcquireAsync();
    Grant grant = awaitUninterruptibly(request, Coordination.SHORTEST_SESSION);
    logTimeout(request, Coordination.SHORTEST_SESSION);
    return grant;
  }

  /** The caller cannot tell a timeout from a lock that another process has. */
  private void logTimeout(CompletableFuture<Grant> request, Duration limit) {
    if (request.isCancelled()) {
      sender.attemptTimedOut(command.lock(), limit);
    }
  }

  /** Returns null after the time limit. Without a result, the caller leaves the queue. */
  static @Nullable Grant await(CompletableFuture<Grant> request, Duration limit)
      throws InterruptedException {
    try {
      awaitEnd(request, TimeUnit.NANOSECONDS.convert(limit));
    } catch (InterruptedException e) {
      giveUp(request);
      throw e;
    }
    return takeOrCancel(request);
  }

  private static void giveUp(CompletableFuture<Grant> request) {
    if (!request.cancel(false) && !request.isCompletedExceptionally()) {
      Grant grant = request.join(); // the caller has got the lock at the same time
      if (grant != null) {
        grant.close();
      }
    }
  }

  /** Like {@link #await}, but waits also if the thread is interrupted, and preserves its status. */
  static @Nullable Grant awaitUninterruptibly(CompletableFuture<Grant> request, Duration limit) {
    long deadline = System.nanoTime() + TimeUnit.NANOSECONDS.convert(limit);
    boolean isInterrupted = false;
    while (true) {
      try {
        awaitEnd(request, deadline - System.nanoTime());
        break;
      } catch (InterruptedException e) {
        isInterrupted = true;
      }
    }
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
    return takeOrCancel(request);
  }

  /**
   * Uses a latch, because a wait for a future runs other tasks in a fork-join pool. One of them
   * could wait for the same lock, so the caller below it would get the lock and never continue.
   */
  private static void awaitEnd(CompletableFuture<Grant> request, long nanos)
      throws InterruptedException {
    DependentFuture.prioritize(request);
    if (!request.isDone()) {
      CountDownLatch end = new CountDownLatch(1);
      request.whenComplete((grant, failure) -> end.countDown());
      end.await(nanos, TimeUnit.NANOSECONDS);
    }
  }

  private static @Nullable Grant takeOrCancel(CompletableFuture<Grant> request) {
    try {
      return request.cancel(false) ? null : request.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  /**
   * Requests the lock. To leave the queue, cancel or complete the future. {@link
   * CompletableFuture#orTimeout} and {@link CompletableFuture#completeOnTimeout} do this after some
   * time.
   *
   * @return the grant; or a {@link ClosedException} if the node or the {@link Coordination} is
   *     closed
   */
  public CompletableFuture<Grant> acquireAsync() {
    return request(UNLIMITED);
  }

  /**
   * Requests the lock if it is free.
   *
   * @return the grant, or null if another caller has the lock; see {@link #acquireAsync}
   */
  public CompletableFuture<@Nullable Grant> tryAcquireAsync() {
    return Acquisition.start(
        sender, new Acquire(command.lock(), command.permits(), false), UNLIMITED);
  }

  /**
   * Runs a task on this thread while this caller has the lock. If the lock is lost, this method
   * interrupts the thread.
   *
   * @param task the task
   * @throws GrantLostException if the lock was lost while the task ran; an exception of the task is
   *     suppressed in it
   * @throws InterruptedException if the thread is interrupted for another reason
   * @throws ClosedException see {@link #acquire}
   * @throws Exception if the task throws it
   */
  public void run(Grant.Task task) throws Exception {
    try (Grant grant = acquire()) {
      new TaskInterrupter(grant).run(task);
    }
  }

  /**
   * Runs a task like {@link #run}, but only if the lock is free. For example, each process calls
   * this method when a job is due, and one of them runs the job.
   *
   * @param task the task
   * @return false if the task did not run, because another caller has the lock, or because the
   *     cluster did not respond within 10 seconds
   * @throws GrantLostException see {@link #run}
   * @throws InterruptedException see {@link #run}
   * @throws ClosedException see {@link #acquire}
   * @throws Exception if the task throws it
   */
  public boolean tryRun(Grant.Task task) throws Exception {
    try (Grant grant = tryAcquire()) {
      if (grant == null) {
        return false;
      }
      new TaskInterrupter(grant).run(task);
      return true;
    }
  }

  /**
   * Returns this lock with the interface of the JDK, for frameworks that need it. The owner is a
   * thread, which can acquire the lock several times. All objects for one name work as one lock.
   *
   * <p>If a thread loses the lock, its next {@code tryLock} returns false and ends its ownership,
   * so the thread learns of the loss before it competes for the lock again. {@code unlock} and
   * {@code lock} throw a {@link GrantLostException}. Conditions are not supported.
   *
   * @return the lock; the call sends nothing
   */
  public Lock asLock() {
    return new ReentrantAdapter(this, command.lock(), owners);
  }

  /**
   * Returns the grant that the current thread has acquired through {@link #asLock}. Use it for the
   * fencing token or a time limit, and release the lock with {@code unlock}.
   *
   * @return the grant, which may be lost
   * @throws IllegalMonitorStateException if the thread is not the owner of the lock
   */
  public Grant grantOfCurrentThread() {
    return new ReentrantAdapter(this, command.lock(), owners).grant();
  }
}
