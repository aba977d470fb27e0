package io.balsa.raft.client;

import io.balsa.raft.spi.BackgroundLogger;
import io.balsa.raft.transport.netty.concurrent.DaemonThreads;
import io.balsa.raft.transport.netty.internal.Reactor;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Watches the thread of a client from another thread, because a blocked thread can neither report
 * itself nor end the sessions. The watchdog also runs the actions for the end of a session if no
 * other thread can.
 */
final class ClientWatchdog {
  private static final BackgroundLogger LOG = new BackgroundLogger(RaftClient.class);
  private static final Duration PERIOD = Duration.ofMillis(250);
  private static final int PERIODS_UNTIL_WARNING = 20;

  /** A constant, because even a literal can need memory when it is first used. */
  private final String problem = "client: the watchdog continues after an error";

  /** Ends a pause that Netty has computed from a wrong reading of the clock. */
  private final Runnable wake = () -> {};

  private final Reactor reactor;
  private final CallbackThreads callbacks;
  private final Runnable whileBlocked;
  private final Thread thread = DaemonThreads.named("balsa-client-watchdog").newThread(this::run);

  /** Counts periods and not time, so that a pause of the whole process is no block. */
  private final AtomicLong silentPeriods = new AtomicLong();

  private volatile boolean hasEnded;

  private ClientWatchdog(Reactor reactor, CallbackThreads callbacks, Runnable whileBlocked) {
    this.reactor = reactor;
    this.callbacks = callbacks;
    this.whileBlocked = whileBlocked;
  }

  /** Runs a task periodically while the reactor is blocked, and ends when the reactor is closed. */
  static void start(Reactor reactor, CallbackThreads callbacks, Runnable whileBlocked) {
    ClientWatchdog watchdog = new ClientWatchdog(reactor, callbacks, whileBlocked);
    reactor.repeat(watchdog::onAlive, PERIOD);
    reactor.whenEnded(watchdog::end);
    watchdog.thread.start();
  }

  private void onAlive() {
    if (silentPeriods.getAndSet(0) >= PERIODS_UNTIL_WARNING) {
      LOG.info("client: the thread balsa-transport-client runs again");
    }
  }

  private void end() {
    hasEnded = true;
    LockSupport.unpark(thread);
  }

  private void run() {
    while (!hasEnded || !reactor.isClosed()) {
      try {
        Thread.interrupted(); // the flag would end each pause at once
        LockSupport.parkNanos(PERIOD.toNanos());
        if (!hasEnded) {
          check(silentPeriods.incrementAndGet());
        } else if (!reactor.isClosed()) { // after an error, tasks must stop and requests must end
          callbacks.replaceBlocked();
        }
        callbacks.runUrgentIfLackingThreads(); // only then, as an action can block the watchdog
      } catch (Throwable e) {
        LOG.error(problem, e);
      }
    }
  }

  private void check(long periods) {
    if (periods == PERIODS_UNTIL_WARNING) {
      LOG.error(
          "client: the thread balsa-transport-client has been blocked for 5 s, so requests have"
              + " neither results nor timeouts, and sessions end. See its stack in a thread dump."
              + " Virtual threads that keep all carrier threads busy can cause this");
    }
    if (periods > 1) {
      whileBlocked.run();
      callbacks.check();
    }
    if (periods > 1 && Long.bitCount(periods) == 1) { // rarely, because a blocked thread keeps them
      reactor.execute(wake);
    }
  }
}
