package io.balsa.raft.transport.netty.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.transport.netty.codec.TransportLimits;
import io.balsa.raft.transport.netty.tls.Security;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ReactorTest {
  private final Reactor reactor = new Reactor("test", TransportLimits.DEFAULT);
  private final CountDownLatch nextTurn = new CountDownLatch(1);
  private final AtomicInteger tasks = new AtomicInteger();

  /** Each task takes two milliseconds, and adds the next one. */
  private void endlessTask() {
    if (tasks.incrementAndGet() == 1) {
      reactor.schedule(nextTurn::countDown, Duration.ZERO); // runs after the sockets
    }
    long end = System.nanoTime() + Duration.ofMillis(2).toNanos();
    while (System.nanoTime() - end < 0) {
      Thread.onSpinWait();
    }
    if (nextTurn.getCount() > 0) {
      reactor.execute(this::endlessTask);
    }
  }

  /** Otherwise, handshakes and heartbeats time out under load. */
  @Test
  void readsSocketsBetweenTasks() throws InterruptedException {
    reactor.execute(this::endlessTask);
    nextTurn.await();
    assertThat(tasks).hasValueLessThan(10);
    reactor.close(Duration.ofSeconds(10));
  }

  /** Otherwise, a TLS handshake that begins meanwhile ends with an error in the log. */
  @Test
  void securityIsOpenUntilTheEndOfTheEventLoop() {
    List<String> ended = new CopyOnWriteArrayList<>();
    Security security =
        (Security)
            Proxy.newProxyInstance(
                Security.class.getClassLoader(),
                new Class<?>[] {Security.class},
                (proxy, method, arguments) -> {
                  if (method.getName().equals("close")) {
                    ended.add("security");
                  }
                  return method.getReturnType() == boolean.class ? false : null;
                });
    Reactor closing = new Reactor("closing", TransportLimits.DEFAULT);
    new NettyNetwork(closing, security, InetAddress::getAllByName, null).close();
    closing.execute(() -> ended.add("event loop"));
    assertThat(closing.close(Duration.ofMinutes(2))).isTrue();
    assertThat(ended).containsExactly("event loop", "security");
    reactor.close(Duration.ofSeconds(10));
  }

  /** After an error has ended the event loop, the tasks of Netty can add themselves again. */
  @Test
  void taskThatRepeatsItselfAfterTheEndDoesNotDelayOthers() {
    CompletableFuture<Void> repeated = new CompletableFuture<>();
    reactor.whenEnded(() ->
        reactor.execute(
            new Runnable() {
              @Override
              public void run() {
                if (!repeated.isDone()) {
                  reactor.execute(this);
                }
              }
            }));
    reactor.whenEnded(() -> reactor.whenEnded(() -> repeated.complete(null)));
    reactor.group.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    assertThat(repeated).succeedsWithin(Duration.ofMinutes(2));
    reactor.close(Duration.ofMinutes(2));
  }
}
