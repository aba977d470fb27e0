package io.balsa.raft.examples.demo;

import java.util.List;

/** Joins the threads of tests. */
final class Threads {
  private Threads() {}

  /** Waits for all threads. Preserves the interrupt status of the caller. */
  static void join(List<Thread> threads) {
    boolean interrupted = false;
    for (Thread thread : threads) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
