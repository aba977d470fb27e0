package io.balsa.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.fakes.Spin;
import io.balsa.raft.internal.support.ApplicationFuture;
import io.balsa.raft.internal.support.IsolatedFuture;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LeaderTaskTest {
  private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

  private String next() throws InterruptedException {
    return events.poll(2, TimeUnit.MINUTES);
  }

  @Test
  void runsWhileNodeLeads() throws Exception {
    LeaderTask listener =
        new LeaderTask(term -> {
          events.add("begin " + term);
          try {
            new CountDownLatch(1).await();
          } finally {
            events.add("end " + term);
          }
        });
    for (int term = 1; term <= 100; term++) {
      listener.leadershipGained(term);
      assertThat(next()).isEqualTo("begin " + term);
      listener.leadershipLost(term);
      assertThat(next()).isEqualTo("end " + term);
    }
  }

  @Test
  void taskOnAHangingDiskDoesNotBlockTheListeners() {
    HangingFileChannel file = new HangingFileChannel();
    LeaderTask listener = new LeaderTask(term -> file.read());
    listener.leadershipGained(1);
    file.reading.join();
    listener.leadershipLost(1);
    file.interrupted.join();
    assertThat(listener.isStopping()).isTrue();
    assertThat(file.repaired.complete(null)).as("the disk was still hanging").isTrue();
  }

  @Test
  void startsAfterEndOfEarlierRun() throws Exception {
    CountDownLatch released = new CountDownLatch(1);
    LeaderTask listener =
        new LeaderTask(term -> {
          events.add("begin " + term);
          // An interrupt alone does not end the task.
          Spin.until(
              "the task is released",
              () ->
                  released.getCount() == 0
                      && (term != 1 || Thread.currentThread().isInterrupted()));
          events.add("end " + term + (Thread.interrupted() ? " interrupted" : ""));
        });
    listener.leadershipGained(1);
    assertThat(next()).isEqualTo("begin 1");
    listener.leadershipLost(1);
    listener.leadershipGained(2);
    listener.leadershipLost(2);
    listener.leadershipGained(3);
    assertThat(events).isEmpty();
    released.countDown();
    assertThat(next()).isEqualTo("end 1 interrupted");
    assertThat(next()).isEqualTo("begin 3");
    assertThat(next()).isEqualTo("end 3");
  }

  @Test
  void startsAgainAfterException() throws Exception {
    AtomicInteger runs = new AtomicInteger();
    LeaderTask listener =
        new LeaderTask(term -> {
          events.add("begin " + term);
          if (runs.incrementAndGet() == 1) {
            throw new IllegalStateException("on purpose");
          }
        });
    listener.leadershipGained(1);
    assertThat(next()).isEqualTo("begin 1");
    assertThat(next()).isEqualTo("begin 1");
    assertThat(listener.new Watched().problem()).isEmpty();
  }

  /** After a pause of the process, a node can lead the same term again. */
  @Test
  void exceptionAfterTheLossStartsNoRun() throws Exception {
    LeaderTask listener =
        new LeaderTask(term -> {
          events.add("begin " + term);
          try {
            new CountDownLatch(1).await();
          } catch (InterruptedException e) {
            throw new IllegalStateException("hides the interrupt", e);
          }
        });
    for (int term : new int[] {1, 1, 2}) {
      listener.leadershipGained(term);
      assertThat(next()).isEqualTo("begin " + term);
      listener.leadershipLost(term);
    }
  }

  /** The thread of the listener has also run callbacks of the service. */
  @Test
  void taskInheritsNoThreadLocals() {
    ThreadLocal<String> local = new InheritableThreadLocal<>();
    CompletableFuture<String> seen = new CompletableFuture<>();
    local.set("of a callback");
    new LeaderTask(term -> seen.complete(local.get())).leadershipGained(1);
    local.remove();
    assertThat(seen.join()).isNull();
  }

  private static CompletableFuture<String> request() {
    return new ApplicationFuture<>(ApplicationFuture.DIRECT_EXECUTOR);
  }

  /** Lets the node lead until the task has begun. */
  private LeaderTask leadBriefly(LeaderTask.Task task) throws InterruptedException {
    LeaderTask listener =
        new LeaderTask(term -> {
          events.add("begin");
          try {
            task.run(term);
          } finally {
            events.add("end");
          }
        });
    listener.leadershipGained(1);
    assertThat(next()).isEqualTo("begin");
    listener.leadershipLost(1);
    return listener;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void loopThatCatchesTheExceptionOfJoinEnds(boolean clearsInterrupt) throws Exception {
    CompletableFuture<String> request = request();
    LeaderTask listener =
        leadBriefly(_ -> {
          while (true) {
            try {
              events.add(request.thenApply(String::strip).join());
            } catch (RuntimeException e) {
              events.add(e.getCause().getClass().getSimpleName());
              if (clearsInterrupt) {
                Thread.interrupted();
              }
            }
          }
        });
    assertThat(next()).isEqualTo("InterruptedException");
    assertThat(next()).isEqualTo("end");
    Spin.until("the run has ended", () -> !listener.isStopping());
    assertThat(request).as("the request may still run").isNotDone();
  }

  /** The futures of a closed node have failed before anybody waits for them. */
  @ParameterizedTest
  @CsvSource({"join,false", "join,true", "get,false", "get,true", "timed,false", "timed,true"})
  void loopThatRetriesOnAClosedNodeEnds(String call, boolean isRefusal) throws Exception {
    ClosedException closed = new ClosedException("n1 is closed", null);
    CompletableFuture<String> request = isRefusal ? IsolatedFuture.failedFuture(closed) : request();
    request.completeExceptionally(closed);
    leadBriefly(_ -> {
      Spin.until("the interrupt arrives", Thread.currentThread()::isInterrupted);
      for (int i = 0; i < 3; i++) {
        try {
          events.add(
              switch (call) {
                case "join" -> request.join();
                case "get" -> request.get();
                default -> request.get(1, TimeUnit.DAYS);
              });
        } catch (CompletionException | ExecutionException _) {
          // tries again
        }
      }
      events.add("goes on");
    });
    assertThat(next()).isEqualTo("end");
  }

  @Test
  void formerLeaderGetsAResultThatHasArrived() throws Exception {
    CompletableFuture<String> request = request();
    request.complete("result");
    leadBriefly(_ -> {
      Spin.until("the interrupt arrives", Thread.currentThread()::isInterrupted);
      events.add(request.join() + " " + request.get());
    });
    assertThat(next()).isEqualTo("result result");
  }

  @Test
  void loopThatCatchesErrorsGetsNoMoreResults() throws Exception {
    leadBriefly(_ -> {
      for (int i = 0; i < 3; i++) {
        try {
          events.add(request().join());
        } catch (Throwable e) {
          events.add(e instanceof Error ? "error" : "exception");
        }
      }
    });
    assertThat(List.of(next(), next(), next(), next()))
        .containsExactly("exception", "error", "error", "end");
  }

  /** For example, the task creates a group, whose log waits for an fsync on this thread. */
  @Test
  void libraryKeepsWaitingAfterTheLeadership() throws Exception {
    CompletableFuture<String> fsync = new IsolatedFuture<>();
    leadBriefly(_ -> {
      Spin.until("the interrupt arrives", Thread.currentThread()::isInterrupted);
      events.add("interrupted");
      events.add(fsync.join());
    });
    assertThat(next()).isEqualTo("interrupted");
    Spin.until("the task waits", () -> fsync.getNumberOfDependents() > 0 || !events.isEmpty());
    fsync.complete("durable");
    assertThat(next()).isEqualTo("durable");
  }

  @Test
  void joinOfALeaderIgnoresOtherInterrupts() throws Exception {
    CompletableFuture<String> request = request();
    new LeaderTask(
            _ -> {
              Thread.currentThread().interrupt();
              events.add(request.join() + " " + Thread.interrupted());
            })
        .leadershipGained(1);
    Spin.until("the task waits", () -> request.getNumberOfDependents() > 1);
    request.complete("result");
    assertThat(next()).isEqualTo("result true");
  }
}
