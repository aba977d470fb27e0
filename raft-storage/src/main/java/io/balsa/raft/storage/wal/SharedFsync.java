package io.balsa.raft.storage.wal;

import io.balsa.raft.StorageException;
import java.io.IOException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Syncs the log for all groups. One thread at a time syncs. It releases the lock of the log
 * meanwhile, so other threads can read and write. Thread-safe.
 */
public final class SharedFsync {
  private final SharedLog log;
  private final ReentrantLock lock;
  private final Condition ended;
  private final LogAppender appender;

  /** Whether an fsync is in progress. Its thread does not hold the lock. */
  private boolean syncing;

  /** Creates the fsyncs for a log, whose lock protects the appender. */
  SharedFsync(SharedLog log, ReentrantLock lock, LogAppender appender) {
    this.log = log;
    this.lock = lock;
    this.ended = lock.newCondition();
    this.appender = appender;
  }

  /** Returns once all records written before this call are durable. */
  void await() throws StorageException {
    lock.lock();
    try {
      awaitEnd();
      log.checkUsable();
      if (!appender.isDurable()) {
        force(appender.startSync());
        appender.endSync();
      }
    } catch (IOException | RuntimeException | Error e) {
      throw e instanceof StorageException known ? known : log.fail("sync the log", e);
    } finally {
      lock.unlock();
    }
  }

  /** Waits for an fsync that is in progress. The caller holds the lock. */
  void awaitEnd() {
    while (syncing) {
      ended.awaitUninterruptibly();
    }
  }

  private void force(SharedTask sync) throws IOException {
    syncing = true;
    lock.unlock();
    try {
      sync.await();
    } finally {
      lockAgain();
      syncing = false;
      ended.signalAll();
    }
  }

  /** Locks in any case, because otherwise all groups would wait for this sync forever. */
  private void lockAgain() {
    try {
      lock.lock();
    } catch (OutOfMemoryError e) { // Java 17 needs memory to wait for a lock
      while (!lock.tryLock()) {
        Thread.yield();
      }
    }
  }

  /** Returns whether another group could write a little now, while this thread syncs the log. */
  public boolean acceptsWrites() {
    return syncing && !lock.isHeldByCurrentThread() && appender.fits(4 << 10);
  }
}
