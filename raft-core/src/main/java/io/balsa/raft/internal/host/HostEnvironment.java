package io.balsa.raft.internal.host;

import io.balsa.raft.StateMachine;
import io.balsa.raft.core.RaftObserver;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.environment.Limits;
import io.balsa.raft.internal.environment.Runner;
import io.balsa.raft.internal.link.HostLink;
import io.balsa.raft.internal.protocol.PacketTransport;
import io.balsa.raft.internal.support.LogLimiter;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.random.RandomGenerator;

/**
 * The environment of all groups of a host. The groups share four kinds of threads:
 *
 * <ul>
 *   <li>The thread of the transport runs the event loops. One clock ticks all groups.
 *   <li>One thread writes the log. In each round, it writes the entries of all groups, and then
 *       syncs them together.
 *   <li>As many threads as there are processors run application code and read the disk, and more
 *       while calls block. They also run the watchdogs of the groups, because the thread of the
 *       event loops may be stuck.
 *   <li>Two threads write snapshots, and more while these take long. So no command waits for the
 *       snapshot of another group.
 * </ul>
 */
public final class HostEnvironment implements Environment, AutoCloseable {
  /**
   * The growth of a group's log between two snapshots. So 64 busy groups need the space of one
   * node.
   */
  private static final long SNAPSHOT_BYTES = 4 << 20;

  private final Environment base;
  private final Limits limits;
  private final long tickNanos;
  private final HostLink link;
  private final RunnerPool log;
  private final RunnerPool application;
  private final RunnerPool snapshots;
  private final RunnerPool loops;
  private final Runnable watchdog;
  private final long watchdogNanos;
  private final LogLimiter logLimiter;
  private volatile long watchdogRanAt;

  /**
   * Starts the threads.
   *
   * @param base the environment of the process, which creates the threads
   * @param host the id of the host, for the names of the threads
   * @param transport runs the event loops
   * @param electionTimeout the time between two runs of the watchdog
   * @param link gets the ticks, on the thread of the event loops
   * @param watchdog runs the watchdogs of the groups, on a thread for application code
   */
  public HostEnvironment(
      Environment base,
      String host,
      PacketTransport transport,
      Duration electionTimeout,
      HostLink link,
      Runnable watchdog) {
    this.base = base;
    this.watchdog = watchdog;
    limits = ofGroup(base.limits());
    watchdogNanos = electionTimeout.toNanos();
    tickNanos = watchdogNanos / HostLink.TICKS;
    this.link = link;
    watchdogRanAt = base.nanoTime();
    logLimiter = new LogLimiter(20, Duration.ofMinutes(1), base::nanoTime);
    String name = "balsa-" + host;
    log = new RunnerPool(base, number -> base.runner(name + "-log", 0), 1, () -> {});
    application =
        new RunnerPool(
            base,
            // An application runner would spin after each round, although the next one is far away.
            number -> base.runner(name + "-service-" + number, watchdogNanos),
            Integer.MAX_VALUE,
            this::runWatchdogIfDue);
    snapshots =
        new RunnerPool(
            base,
            number -> base.snapshotRunner(name + "-snapshots-" + number),
            Integer.MAX_VALUE,
            () -> {});
    loops =
        new RunnerPool(
            base,
            number -> transport.runner(base, name + "-loop", Duration.ofNanos(tickNanos)),
            1,
            this::tickIfDue);
    loops.producesFor(log, application);
    log.producesFor(loops);
    try {
      application.start(base.processors());
      snapshots.start(2);
      log.start(1);
      loops.start(1);
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  private void tickIfDue() {
    long now = base.nanoTime();
    if (now - loops.tickedAt >= tickNanos) {
      loops.tick(now);
      log.tick(now);
      application.tick(now);
      snapshots.tick(now);
      link.tick(now);
    }
  }

  private void runWatchdogIfDue() {
    long now = base.nanoTime();
    if (now - watchdogRanAt >= watchdogNanos) {
      watchdogRanAt = now;
      watchdog.run();
    }
  }

  /** Returns a runner for the event loop of a group, with a poll at each tick of the host. */
  public Runner loop() {
    return new PooledRunner(loops, tickNanos);
  }

  @Override
  public Runner runner(String name, long periodNanos) {
    return new PooledRunner(log, periodNanos);
  }

  /** Returns a runner without a period, because the host itself runs the watchdogs. */
  @Override
  public Runner applicationRunner(String name, long periodNanos) {
    return new PooledRunner(application, 0);
  }

  @Override
  public Runner snapshotRunner(String name) {
    return new PooledRunner(snapshots, 0);
  }

  @Override
  public int processors() {
    return base.processors();
  }

  @Override
  public long nanoTime() {
    return base.nanoTime();
  }

  @Override
  public void await(CompletableFuture<?> future, Duration limit) {
    base.await(future, limit);
  }

  @Override
  public Instant wallClock() {
    return base.wallClock();
  }

  /**
   * Limits lines that begin alike, apart from numbers. Otherwise, each pause of the process and
   * each lost host would cause a line for each group.
   */
  @Override
  public boolean permitsLogLine(String text) {
    String words = text.replaceAll("\\d", "");
    return logLimiter.permits(words.substring(0, Math.min(words.length(), 32)));
  }

  @Override
  public RandomGenerator random() {
    return base.random();
  }

  /** Returns the limits of one group. A host has many groups, most of which are idle. */
  @Override
  public Limits limits() {
    return limits;
  }

  private static Limits ofGroup(Limits all) {
    return new Limits(
        share(all.proposedBytes(), 1 << 20),
        share(all.cacheBytes(), 1 << 18),
        share(all.applyBytes(), 1 << 20),
        all.batchBytes(),
        all.messagesInFlight(),
        all.commandBytes(),
        Math.min(all.snapshotThresholdBytes(), SNAPSHOT_BYTES),
        share(all.fsyncBytes(), 1 << 19), // many groups share an fsync
        all.segmentBytes());
  }

  private static long share(long all, long least) {
    return Math.max(all / 16, Math.min(all, least));
  }

  @Override
  public StateMachine instrument(StateMachine stateMachine) {
    return base.instrument(stateMachine);
  }

  @Override
  public RaftObserver observer(String group) {
    return base.observer(group);
  }

  /** Runs a task once on a thread of its own, and waits at most 5 s for its end. */
  public void runWithTimeout(Runnable task) {
    Runner runner = base.runner("balsa-close", 0);
    AtomicBoolean isDue = new AtomicBoolean(true); // the stop can cause a second poll
    runner.start(() -> {
      if (isDue.getAndSet(false)) {
        task.run();
      }
    });
    runner.stop();
  }

  /** Ends the threads. The groups are closed. Waits only a limited time for blocked threads. */
  @Override
  public void close() {
    runWithTimeout(() -> {
      application.close();
      snapshots.close();
    });
    log.close();
    loops.close();
  }
}
