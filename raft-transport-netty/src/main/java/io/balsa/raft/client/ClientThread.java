package io.balsa.raft.client;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;

/** The thread of a client and its connections. A simulation replaces it. */
interface ClientThread {
  /** Runs a task later on this thread. Returns false if the thread has ended. */
  boolean execute(Runnable task);

  /** Runs a task on this thread, and waits for its end, for a few seconds at most. */
  void call(Runnable task);

  /** Runs a task once on this thread, after a delay. */
  void schedule(Runnable task, Duration delay);

  /** Runs a task periodically on this thread. */
  void repeat(Runnable task, Duration period);

  /** Runs a task when this thread has ended, for example after an error. */
  void whenEnded(Runnable task);

  /** Logs a problem, and its repetitions rarely. Each format has its own limit. */
  default void warn(String format, String problem) {}

  /** Returns false once this thread has ended. */
  default boolean isRunning() {
    return true;
  }

  /** Returns why this thread has ended. */
  String failure();

  /** Completes the futures of callers. */
  Executor callbacks();

  /** Returns the source of pauses and secrets. */
  RandomGenerator random();

  /** Returns an object that connects a group to its nodes. */
  LeaderConnection.Connector connector(String group);

  /** Ends the thread within a few seconds. */
  void close();
}
