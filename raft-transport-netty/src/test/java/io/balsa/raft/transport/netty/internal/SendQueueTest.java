package io.balsa.raft.transport.netty.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.transport.netty.TestNode;
import io.balsa.raft.transport.netty.codec.OutboundPacket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** TR-03: the exact limits. */
class SendQueueTest {
  private static OutboundPacket frameOf(long weight) {
    OutboundPacket empty = new OutboundPacket(0, TestNode.proposal(1, 1000));
    int overhead = (int) empty.maxSize() + SendQueue.OVERHEAD - 1000;
    OutboundPacket frame = new OutboundPacket(0, TestNode.proposal(1, (int) weight - overhead));
    assertThat(frame.maxSize() + SendQueue.OVERHEAD).isEqualTo(weight);
    return frame;
  }

  @Test
  void tr03_acceptsFramesUpToTheLimit() {
    AtomicLong all = new AtomicLong();
    SendQueue queue = new SendQueue(2000, 0, all, 1 << 20);
    assertThat(queue.offer(frameOf(1000))).isTrue();
    assertThat(queue.offer(frameOf(1001))).isFalse();
    assertThat(queue.offer(frameOf(1000))).isTrue();
    assertThat(all.get()).isEqualTo(2000);
    assertThat(queue.offer(frameOf(1000))).isFalse();
    assertThat(queue.poll()).isNotNull();
    assertThat(queue.offer(frameOf(1000))).isTrue();
    queue.clear();
    assertThat(queue.poll()).isNull();
    assertThat(all.get()).isZero();
  }

  @Test
  void tr03_queuesShareALimit() {
    AtomicLong all = new AtomicLong();
    SendQueue first = new SendQueue(2000, 0, all, 3000);
    SendQueue second = new SendQueue(2000, 0, all, 3000);
    assertThat(first.offer(frameOf(1500))).isTrue();
    assertThat(second.offer(frameOf(1500))).isTrue();
    assertThat(second.offer(frameOf(500))).isFalse();
    assertThat(first.poll()).isNotNull();
    assertThat(second.offer(frameOf(500))).isTrue();
    assertThat(all.get()).isEqualTo(2000);
  }

  /** TR-03: otherwise one slow peer in many groups would block all others. */
  @Test
  void tr03_reservedPartRemainsWhenTheSharedPartIsFull() {
    AtomicLong all = new AtomicLong();
    SendQueue slow = new SendQueue(5000, 1000, all, 3000);
    SendQueue other = new SendQueue(5000, 1000, all, 3000);
    assertThat(slow.offer(frameOf(4000))).isTrue();
    assertThat(all.get()).as("without the reserved part").isEqualTo(3000);
    assertThat(slow.offer(frameOf(500))).isFalse();
    assertThat(other.offer(frameOf(900))).isTrue();
    assertThat(other.offer(frameOf(2000))).as("larger than the rest of the reserved part").isTrue();
    assertThat(other.offer(frameOf(500))).isFalse();
    other.clear();
    slow.clear();
    assertThat(all.get()).isZero();
  }

  @Test
  void countsCorrectlyWithConcurrentOffers() {
    AtomicLong all = new AtomicLong();
    SendQueue queue = new SendQueue(100_000, 10_000, all, 1 << 20);
    List<CompletableFuture<Void>> offers =
        IntStream.range(0, 4)
            .mapToObj(t ->
                TestNode.inThread(
                    () -> IntStream.range(0, 10_000).forEach(i -> queue.offer(frameOf(1000)))))
            .toList();
    while (!offers.stream().allMatch(CompletableFuture::isDone)) {
      assertThat(Thread.interrupted()).as("the test has timed out").isFalse();
      queue.poll();
      assertThat(all.get()).isLessThanOrEqualTo(100_000 + 4 * 1000);
    }
    queue.clear();
    assertThat(all.get()).isZero();
  }
}
