package io.balsa.raft.internal.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.internal.fakes.Race;
import io.balsa.raft.internal.fakes.Spin;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ApplicationFutureTest {
  private final Queue<Runnable> callbacks = new ConcurrentLinkedQueue<>();
  private final ApplicationFuture<Integer> future = new ApplicationFuture<>(callbacks::add);

  /** A thread that waits for the future, or has waited. */
  private static final class Caller<T> {
    private final FutureTask<T> task;
    private final Thread thread;

    Caller(Callable<T> call) {
      task = new FutureTask<>(call);
      thread = new Thread(task, "caller");
      thread.setDaemon(true);
      thread.start();
    }

    Caller<T> awaitBlocked() {
      Spin.until(
          "the caller waits",
          () ->
              thread.getState() == Thread.State.WAITING
                  || thread.getState() == Thread.State.TIMED_WAITING);
      return this;
    }

    T result() throws Exception {
      try {
        return task.get();
      } catch (ExecutionException e) {
        throw (Exception) e.getCause();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void prioritizedFuturePrecedesWaitingCallbacks(boolean hasResult) {
    ApplicationFuture<Integer> urgent =
        new ApplicationFuture<>(
            new ApplicationFuture.Callbacks() {
              @Override
              public void execute(Runnable task) {
                callbacks.add(task);
              }

              @Override
              public void executeFirst(Runnable task) {
                task.run();
              }
            });
    if (hasResult) {
      urgent.succeed(1);
      assertThat(urgent).isNotDone();
      urgent.prioritize();
    } else {
      urgent.prioritize();
      urgent.succeed(1);
    }
    assertThat(urgent).isCompletedWithValue(1);
  }

  @Test
  void waitingCallersGetResultWithoutCallbackThread() throws Exception {
    Caller<Integer> caller = new Caller<>(future::join).awaitBlocked();
    future.succeed(1);
    assertThat(caller.result()).isEqualTo(1);
    assertThat(future).isCompletedWithValue(1);
    assertThat(callbacks).isEmpty();
  }

  @Test
  void waitingCallersGetFailureWithoutCallbackThread() {
    Caller<Integer> caller = new Caller<>(future::join).awaitBlocked();
    future.fail(new IllegalStateException("test"));
    assertThatThrownBy(caller::result)
        .isInstanceOf(CompletionException.class)
        .hasCauseInstanceOf(IllegalStateException.class);
    assertThat(callbacks).isEmpty();
  }

  /** A callback may block, and would delay the caller. */
  @Test
  void callbacksRunOnCallbackThreadAlsoIfCallerWaits() throws Exception {
    Thread[] ranOn = {null};
    future.thenRun(() -> ranOn[0] = Thread.currentThread());
    Caller<Integer> caller = new Caller<>(future::join).awaitBlocked();
    future.succeed(1);
    assertThat(future).isNotDone();
    callbacks.remove().run();
    assertThat(caller.result()).isEqualTo(1);
    assertThat(ranOn).containsExactly(Thread.currentThread());
  }

  @Test
  void allWaitingCallersGetResult() throws Exception {
    Caller<Integer> first = new Caller<>(future::join).awaitBlocked();
    Caller<Integer> second = new Caller<>(() -> future.get(1, TimeUnit.HOURS)).awaitBlocked();
    future.succeed(1);
    callbacks.forEach(Runnable::run);
    assertThat(first.result()).isEqualTo(1);
    assertThat(second.result()).isEqualTo(1);
  }

  @Test
  void applicationCanCompleteFutureForWaitingCaller() throws Exception {
    Caller<Integer> caller = new Caller<>(future::join).awaitBlocked();
    future.complete(2);
    assertThat(caller.result()).isEqualTo(2);
  }

  @Test
  void applicationCanCancelFutureOfWaitingCaller() {
    Caller<Integer> caller = new Caller<>(future::join).awaitBlocked();
    future.cancel(false);
    assertThatThrownBy(caller::result).isInstanceOf(CancellationException.class);
  }

  @Test
  void callerCanWaitAgainAfterTimeout() throws Exception {
    assertThatThrownBy(() -> future.get(1, TimeUnit.MILLISECONDS))
        .isInstanceOf(TimeoutException.class);
    Caller<Integer> caller = new Caller<>(future::get).awaitBlocked();
    future.succeed(1);
    assertThat(caller.result()).isEqualTo(1);
    assertThat(callbacks).isEmpty();
  }

  @Test
  void interruptEndsGetOnly() throws Exception {
    Caller<Integer> get = new Caller<>(future::get).awaitBlocked();
    get.thread.interrupt();
    assertThatThrownBy(get::result).isInstanceOf(InterruptedException.class);
    Caller<Boolean> join =
        new Caller<>(() -> {
          future.join();
          return Thread.interrupted();
        });
    join.awaitBlocked().thread.interrupt();
    future.succeed(1);
    callbacks.forEach(Runnable::run);
    assertThat(join.result()).isTrue();
  }

  /** A lost result would block the caller for ever. */
  @Test
  void resultArrivesWhileCallerBeginsToWait() {
    Race.run(() -> {
      Queue<Thread> completedBy = new ConcurrentLinkedQueue<>();
      ApplicationFuture<Integer> raced =
          new ApplicationFuture<>(completion -> {
            completedBy.add(Thread.currentThread());
            completion.run();
          });
      return new Race.Round() {
        @Override
        public void first() {
          raced.succeed(1);
        }

        @Override
        public void second() {
          raced.join();
        }

        @Override
        public boolean verify() {
          assertThat(raced).isCompletedWithValue(1);
          return !completedBy.isEmpty();
        }
      };
    });
  }

  /** The caller would run them inside its locks. */
  @Test
  void callerThatBeginsToWaitLeavesCallbacksToExecutor() {
    Race.run(() -> {
      ApplicationFuture<Integer> raced = new ApplicationFuture<>(callbacks::add);
      Queue<Thread> calledBy = new ConcurrentLinkedQueue<>();
      for (int i = 0; i < 2; i++) {
        var _ = raced.thenRun(() -> calledBy.add(Thread.currentThread()));
      }
      raced.succeed(1);
      Runnable completion = callbacks.remove();
      boolean[] wasDone = {false};
      return new Race.Round() {
        @Override
        public void first() {
          completion.run();
        }

        @Override
        public void second() {
          wasDone[0] = raced.isDone();
          raced.join();
        }

        @Override
        public boolean verify() {
          assertThat(calledBy).containsExactly(Thread.currentThread(), Thread.currentThread());
          return wasDone[0];
        }
      };
    });
  }

  /** The caller is interrupted, so it stops waiting at once. */
  @Test
  void resultArrivesWhileCallerStopsWaiting() {
    Race.run(() -> {
      ApplicationFuture<Integer> raced = new ApplicationFuture<>(Runnable::run);
      boolean[] isReceived = {false};
      return new Race.Round() {
        @Override
        public void first() {
          raced.succeed(1);
        }

        @Override
        public void second() {
          Thread.currentThread().interrupt();
          try {
            isReceived[0] = raced.get() == 1;
          } catch (InterruptedException | ExecutionException e) {
            isReceived[0] = false;
          }
          Thread.interrupted();
        }

        @Override
        public boolean verify() {
          assertThat(raced).isCompletedWithValue(1);
          return isReceived[0];
        }
      };
    });
  }

  /** A deadline may pass while the caller is about to complete the future. */
  @Test
  void firstResultCounts() throws Exception {
    Caller<Integer> caller = new Caller<>(future::join).awaitBlocked();
    future.succeed(1);
    future.fail(new IllegalStateException("test"));
    callbacks.forEach(Runnable::run);
    assertThat(caller.result()).isEqualTo(1);
  }
}
