package io.balsa.raft.storage.wal;

import io.balsa.raft.StorageException;
import java.io.IOException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Group commit for a {@link SharedLog}: one fsync serves all threads and groups that have written
 * before it. Thread-safe.
 */
public final class SharedFsync {
  /*
   * Overview
   *
   * Holding the log's lock during an fsync would stall all readers and writers for its duration.
   * Overlapping fsyncs are no alternative: they were slower, and after a write error, one of two
   * concurrent calls can report success (docs/decisions/0002-write-ahead-log.md). So one thread at
   * a time notes the end of the log, sets "syncing", and calls fsync without the lock. Other
   * callers of await() wait for "ended". If everything is durable by then, they return at once;
   * otherwise the first of them starts the next fsync for all.
   *
   * A segment can fill up during an fsync. The writer must then sync and close the very channel
   * that is in use, but cannot wait for "ended", because that would release the lock in the middle
   * of its change. The fsync is therefore a RunOnceTask, which finishes without the lock. The
   * writer (LogAppender.startSegment) keeps the lock and waits for that task, or runs it if the
   * syncing thread has not got that far. It then makes the whole old segment durable, and discards
   * the noted offset, so that the later endSync() does not apply it to the new segment.
   *
   * A failure reaches every waiter. The syncing thread and a writer that ends the segment both get
   * the exception from the task. The syncing thread records it with SharedLog.fail before it
   * releases the lock again, so the threads that wake from "ended" find it in checkUsable(), and
   * none of them retries the fsync.
   */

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

  private void force(RunOnceTask sync) throws IOException {
    syncing = true;
    lock.unlock();
    try {
      sync.await();
    } finally {
      lock.lock();
      syncing = false;
      ended.signalAll();
    }
  }

  /** Returns whether another group could write a little now, while this thread syncs the log. */
  public boolean acceptsWrites() {
    return syncing && !lock.isHeldByCurrentThread() && appender.fits(4 << 10);
  }
}
