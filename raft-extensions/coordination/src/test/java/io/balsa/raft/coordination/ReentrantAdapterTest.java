package io.balsa.raft.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Test;

class ReentrantAdapterTest {
  private final LocalCoordination cluster = new LocalCoordination();
  private final Coordination ann = cluster.connect();
  private final Coordination bob = cluster.connect();
  private final Lock lock = ann.lock("a").asLock();

  @Test
  void threadCanAcquireTheLockSeveralTimes() throws Exception {
    lock.lock();
    ann.lock("a").asLock().lock(); // another object for the same lock
    assertThat(lock.tryLock()).isTrue();
    assertThat(CompletableFuture.supplyAsync(lock::tryLock).join()).as("other thread").isFalse();
    assertThat(bob.lock("a").asLock().tryLock(1, TimeUnit.MILLISECONDS)).isFalse();
    lock.unlock();
    lock.unlock();
    assertThat(bob.lock("a").asLock().tryLock()).isFalse();
    lock.unlock();
    assertThat(bob.lock("a").asLock().tryLock(0, TimeUnit.MILLISECONDS)).isTrue();
    assertThatThrownBy(lock::unlock)
        .isInstanceOf(IllegalMonitorStateException.class)
        .hasMessageContaining("lock/a");
  }

  /** A leader election that calls tryLock regularly must notice the loss. */
  @Test
  void tryLockReportsTheLossOnce() {
    assertThat(lock.tryLock()).isTrue();
    cluster.loseSession(ann);
    assertThat(lock.tryLock()).as("lost").isFalse();
    assertThat(lock.tryLock()).as("acquired again").isTrue();
    lock.unlock();
    assertThat(bob.lock("a").asLock().tryLock()).isTrue();
  }

  @Test
  void ownerThatLearnsOfAShutdownPassesTheLockOn() {
    lock.lock();
    CompletableFuture<Void> closed = CompletableFuture.runAsync(ann::close);
    while (lock.tryLock()) {
      assertThat(Thread.interrupted()).as("the test has timed out").isFalse();
      lock.unlock();
    }
    closed.join();
    assertThat(bob.lock("a").asLock().tryLock()).isTrue();
  }

  @Test
  void otherMethodsThrowAfterTheLoss() {
    lock.lock();
    lock.lock();
    cluster.loseSession(ann);
    assertThatThrownBy(lock::lock).isInstanceOf(GrantLostException.class);
    assertThatThrownBy(lock::unlock).isInstanceOf(GrantLostException.class);
    assertThatThrownBy(lock::unlock).isInstanceOf(GrantLostException.class);
    assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
    lock.lock();
    assertThat(bob.lock("a").asLock().tryLock()).isFalse();
  }

  @Test
  void waitsWithoutLosingTheInterrupt() {
    Lock other = bob.lock("a").asLock();
    other.lock();
    Thread.currentThread().interrupt();
    CompletableFuture.runAsync(() -> cluster.loseSession(bob));
    lock.lock();
    assertThat(Thread.interrupted()).isTrue();
    assertThat(other.tryLock()).isFalse();
    Thread.currentThread().interrupt();
    assertThatThrownBy(lock::lockInterruptibly).isInstanceOf(InterruptedException.class);
  }
}
