package io.balsa.raft.internal.event;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.fakes.IdleRunner;
import java.util.List;
import org.junit.jupiter.api.Test;

class MailboxTest {
  private int wakes;
  private final Mailbox<Integer> mailbox =
      new Mailbox<>(
          new IdleRunner() {
            @Override
            public void wake() {
              wakes++;
            }
          });

  @Test
  void deferredItemsWakeReaderAtEnd() {
    mailbox.deferWakeUps(true);
    mailbox.putDeferred(1);
    mailbox.putDeferred(2);
    assertThat(wakes).isZero();
    mailbox.deferWakeUps(false);
    assertThat(wakes).isEqualTo(1);
    assertThat(mailbox.take()).containsExactly(1, 2);
    mailbox.deferWakeUps(true);
    mailbox.deferWakeUps(false);
    assertThat(wakes).as("nothing was missed").isEqualTo(1);
  }

  /** A peer that sends faster than the reader works must not fill the memory. */
  @Test
  void fullMailboxDropsOnlyItemsThatMayBeDropped() {
    int accepted = 0;
    while (mailbox.offer(accepted)) {
      accepted++;
      assertThat(accepted).isLessThan(1_000_000);
    }
    assertThat(mailbox.put(-1)).isTrue();
    List<Integer> taken = mailbox.take();
    assertThat(taken).hasSize(accepted + 1).endsWith(-1);
    assertThat(mailbox.offer(0)).isTrue();
  }
}
