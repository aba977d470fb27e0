package io.balsa.raft.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.transport.netty.codec.TransportLimits;
import io.balsa.raft.transport.netty.concurrent.DaemonThreads;
import io.balsa.raft.transport.netty.internal.Reactor;
import io.balsa.raft.transport.netty.tls.Security;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CallbackThreadsTest {
  private static final Duration LONG = Duration.ofMinutes(2);

  private final Reactor reactor =
      new Reactor(
          "client",
          TransportLimits.DEFAULT,
          Security.none(),
          InetAddress::getAllByName,
          new Random(7));
  private final List<Thread> threads = new CopyOnWriteArrayList<>();
  private final AtomicBoolean hasThreads = new AtomicBoolean(true);
  private final List<String> warnings = new CopyOnWriteArrayList<>();
  private final CallbackThreads callbacks =
      new CallbackThreads(reactor, this::newThread, warnings::add);

  private Thread newThread(Runnable task) {
    if (!hasThreads.get()) {
      throw new OutOfMemoryError("unable to create native thread");
    }
    Thread thread = DaemonThreads.named("test").newThread(task);
    threads.add(thread);
    return thread;
  }

  /** Otherwise, a client would open whose requests have neither results nor timeouts. */
  @Test
  void startFailsWithoutAThread() {
    hasThreads.set(false);
    assertThatThrownBy(() -> new CallbackThreads(reactor, this::newThread, warnings::add))
        .isInstanceOf(OutOfMemoryError.class);
    callbacks.close(LONG);
    reactor.close(LONG);
  }

  @Test
  void endOfASessionOvertakesWaitingCallbacks() {
    CompletableFuture<String> first = new CompletableFuture<>();
    reactor.call( // no other thread starts meanwhile
        () -> {
          callbacks.execute(
              () -> {
                callbacks.execute(() -> first.complete("callback"));
                callbacks.executeFirst(() -> first.complete("end"));
                callbacks.executeFirst(() -> first.complete("later urgent task"));
              });
          first.join();
        },
        LONG);
    assertThat(first).isCompletedWithValue("end");
    callbacks.close(LONG);
    reactor.close(LONG);
  }

  /** No callback blocks: some end between any two checks. */
  @ParameterizedTest
  @CsvSource({"2, 0", "200, 1"})
  void warnsOfALongQueueOfCallbacks(int queued, int expectedWarnings) {
    Semaphore mayEnd = new Semaphore(0);
    Semaphore begun = new Semaphore(0);
    Runnable callback =
        () -> {
          begun.release();
          mayEnd.acquireUninterruptibly();
        };
    reactor.call( // no other check runs meanwhile
        () -> {
          IntStream.range(0, queued).forEach(i -> callbacks.execute(callback));
          begun.acquireUninterruptibly();
          for (int check = 0; check < 100; check++) {
            callbacks.execute(callback);
            IntStream.range(0, 10).forEach(i -> callbacks.executeFirst(() -> {})); // no progress
            mayEnd.release();
            begun.acquireUninterruptibly();
            callbacks.replaceBlocked();
          }
          mayEnd.release(queued);
        },
        LONG);
    assertThat(warnings).hasSize(expectedWarnings).allMatch(text -> text.contains("10 s late"));
    callbacks.close(LONG);
    reactor.close(LONG);
  }

  /** For example, the action waits for a task that waits for the future. */
  @Test
  void blockedEndOfASessionKeepsNoCallback() {
    CompletableFuture<Void> result = new CompletableFuture<>();
    callbacks.execute(
        () -> {
          callbacks.execute(() -> result.complete(null));
          callbacks.executeFirst(result::join);
        });
    assertThat(result).succeedsWithin(LONG);
    callbacks.close(LONG);
    reactor.close(LONG);
  }

  /** The other threads end although each of them gets a result from time to time. */
  @Test
  void oneIdleThreadRemainsAfterBlockedCallbacks() throws InterruptedException {
    int blocked = 20;
    CountDownLatch begun = new CountDownLatch(blocked);
    CountDownLatch released = new CountDownLatch(1);
    for (int i = 0; i < blocked; i++) {
      callbacks.execute(
          () -> {
            begun.countDown();
            await(released);
          });
    }
    while (begun.getCount() > 0) {
      reactor.call(callbacks::replaceBlocked, LONG);
    }
    assertThat(threads).hasSizeGreaterThanOrEqualTo(blocked);
    released.countDown();
    while (threads.stream().filter(Thread::isAlive).count() > 2) { // one may be busy
      callbacks.execute(() -> {});
      reactor.call(callbacks::replaceBlocked, LONG);
    }
    callbacks.close(LONG);
    reactor.close(LONG);
  }

  private static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      throw new AssertionError("only idle threads are interrupted", e);
    }
  }
}
