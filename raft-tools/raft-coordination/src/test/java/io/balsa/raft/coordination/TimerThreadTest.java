package io.balsa.raft.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

/** Another part of a process fills the heap while the timer thread waits. */
class TimerThreadTest {
  /** Keeps the heap full. A local variable could be collected early. */
  private static Object[] ballast;

  @Test
  void timerThreadSurvivesAFullHeap() throws Exception {
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx16m",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                TimerThreadTest.class.getName())
            .redirectErrorStream(true)
            .start();
    try {
      assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
      String output = new String(process.getInputStream().readAllBytes());
      assertThat(process.exitValue()).as(output).isZero();
    } finally {
      process.destroyForcibly();
    }
  }

  @Test
  void timeLimitHoldsWhileACallbackBlocksTheTimerThreadOfJava() {
    CompletableFuture<Boolean> timeout = new CompletableFuture<>();
    CompletableFuture<Void> end = new CompletableFuture<>();
    timeout.thenRun(end::join);
    timeout.completeOnTimeout(true, 0, TimeUnit.SECONDS);
    try {
      CompletableFuture<Grant> request = new CompletableFuture<>();
      Thread.currentThread().interrupt();
      assertThat(ClusterLock.awaitUninterruptibly(request, Duration.ofMillis(1))).isNull();
      assertThat(Thread.interrupted()).isTrue();
      assertThat(request).isDone();
    } finally {
      end.complete(null);
    }
  }

  private static ThreadFactory recording(List<Thread> threads) {
    return task -> {
      Thread thread = new Thread(task);
      thread.setDaemon(true);
      threads.add(thread);
      return thread;
    };
  }

  public static void main(String[] args) throws InterruptedException {
    List<Thread> threads = new CopyOnWriteArrayList<>();
    Timers timers = new Timers(recording(threads));
    timers.addUser(threads, problem -> {});
    timers.schedule(Duration.ofHours(1), () -> {});
    Thread timer = threads.get(0);
    while (!isWaiting(timer) || LockSupport.getBlocker(timer) == null) {
      Thread.yield();
    }
    timer.interrupt(); // loads the classes for the second call
    awaitWake(timer);
    fillHeap();
    timer.interrupt(); // the next wait needs memory
    awaitWake(timer);
    ballast = null;
    Semaphore due = new Semaphore(0);
    timers.release(Duration.ofMillis(1), due);
    due.acquire();
    System.exit(timer.isAlive() && threads.size() == 2 ? 0 : 1); // no thread was replaced
  }

  private static boolean isWaiting(Thread thread) {
    return thread.getState() == Thread.State.TIMED_WAITING;
  }

  private static void awaitWake(Thread thread) {
    while (thread.isAlive() && (thread.isInterrupted() || !isWaiting(thread))) {
      Thread.yield();
    }
  }

  private static void fillHeap() {
    for (int size = 1 << 16; size > 0; ) {
      try {
        Object[] next = new Object[size];
        next[0] = ballast;
        ballast = next;
      } catch (OutOfMemoryError e) {
        size /= 2;
      }
    }
  }
}
