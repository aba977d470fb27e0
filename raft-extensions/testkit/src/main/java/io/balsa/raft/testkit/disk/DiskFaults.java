package io.balsa.raft.testkit.disk;

import java.io.IOException;
import java.nio.file.FileSystemException;

/**
 * The faults to inject, and the operation counts that trigger them. Thread-safe; its lock is taken
 * after that of {@link DiskOperations}.
 */
final class DiskFaults {
  private long writes;
  private long forces;
  private long reads;
  private long failingWrite;
  private int tornBytes;
  private long failingForce;
  private long failingRead;
  private long limit = Long.MAX_VALUE;
  private int mostTransferred = Integer.MAX_VALUE;
  private boolean losesWrite;
  private long misdirection;

  private volatile boolean readOnly;
  private volatile Runnable beforeWrite = () -> {};
  private volatile Runnable beforeForce = () -> {};
  private volatile DiskInterceptor interceptor = operation -> {};

  synchronized void heal() {
    failingWrite = 0;
    failingForce = 0;
    failingRead = 0;
    limit = Long.MAX_VALUE;
    mostTransferred = Integer.MAX_VALUE;
    losesWrite = false;
    misdirection = 0;
    readOnly = false;
    beforeWrite = () -> {};
    beforeForce = () -> {};
    interceptor = operation -> {};
  }

  synchronized void tearWrite(long n, int bytes) {
    failingWrite = writes + n;
    tornBytes = bytes;
  }

  synchronized void failForce(long n) {
    failingForce = forces + n;
  }

  synchronized void failRead(long n) {
    failingRead = reads + n;
  }

  synchronized void limit(long bytes) {
    limit = bytes;
  }

  void setReadOnly(boolean readOnly) {
    this.readOnly = readOnly;
  }

  boolean isReadOnly() {
    return readOnly;
  }

  /** Refuses a change of a file or directory while the file system is read-only. */
  void checkWritable(String path) throws IOException {
    if (readOnly) {
      throw new FileSystemException(path, null, "Read-only file system");
    }
  }

  synchronized void limitTransfer(int bytes) {
    mostTransferred = bytes;
  }

  /** Returns how many bytes a read or write transfers of those requested. */
  synchronized int transferred(int requested) {
    return Math.min(requested, mostTransferred);
  }

  synchronized void loseNextWrite() {
    losesWrite = true;
  }

  synchronized void misdirectNextWrite(long delta) {
    misdirection = delta;
  }

  synchronized void beforeWrite(Runnable hook) {
    beforeWrite = hook;
  }

  synchronized void beforeForce(Runnable hook) {
    beforeForce = hook;
  }

  synchronized void intercept(DiskInterceptor newInterceptor) {
    interceptor = newInterceptor;
  }

  synchronized long writes() {
    return writes;
  }

  synchronized long forces() {
    return forces;
  }

  /** Calls the hooks of the test without holding a lock. */
  void before(Operation operation) throws IOException {
    switch (operation.kind()) {
      case WRITE -> beforeWrite.run();
      case FORCE, FORCE_DIRECTORY -> beforeForce.run();
      default -> {}
    }
    interceptor.before(operation);
    if (operation.kind().isChange()) {
      checkWritable(operation.path());
    }
  }

  /** Returns how many bytes the next write may write before it fails, or -1 if it succeeds. */
  synchronized int tornWrite() {
    return ++writes == failingWrite ? tornBytes : -1;
  }

  synchronized boolean forceFails() {
    return ++forces == failingForce;
  }

  synchronized void checkRead() throws IOException {
    if (++reads == failingRead) {
      throw new IOException("injected failure of a disk read");
    }
  }

  /** Returns the limit on the size of all files together, in bytes. */
  synchronized long limit() {
    return limit;
  }

  /** Returns how many bytes are free. */
  synchronized long free(long used) {
    return limit == Long.MAX_VALUE ? limit : Math.max(0, limit - used);
  }

  synchronized boolean takeLostWrite() {
    boolean lost = losesWrite;
    losesWrite = false;
    return lost;
  }

  synchronized long takeMisdirection() {
    long delta = misdirection;
    misdirection = 0;
    return delta;
  }
}
