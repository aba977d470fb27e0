package io.balsa.raft.examples.guide;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.coordination.Coordination;
import io.balsa.raft.coordination.Grant;
import io.balsa.raft.coordination.LocalCoordination;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Two processes start the same job at the same time. */
class ScheduledJobTest {
  private record Invoices(Coordination coordination, List<Long> sent) {

    // docs/guides/coordination.md begins
    /** Each process calls this method at 2 o'clock. */
    void sendInvoices() throws InterruptedException {
      Grant grant = coordination.lock("invoices").tryAcquire();
      if (grant == null) {
        return; // another process sends the invoices
      }
      grant.setTimeLimit(Duration.ofHours(6)); // if this job hangs, the next one can still run
      try {
        send(grant.token());
      } finally {
        grant.closeAfter(Duration.ofMinutes(1)); // the clocks of the processes differ
      }
    }

    // docs/guides/coordination.md ends

    private void send(long token) {
      sent.add(token);
    }
  }

  @Test
  void runsOnOneProcess() throws Exception {
    LocalCoordination cluster = new LocalCoordination();
    List<Long> sent = new ArrayList<>();
    Invoices ann = new Invoices(cluster.connect(), sent);
    Invoices bob = new Invoices(cluster.connect(), sent);
    ann.sendInvoices();
    bob.sendInvoices();
    assertThat(sent).hasSize(1);
    cluster.advance(Duration.ofDays(1));
    bob.sendInvoices();
    ann.sendInvoices();
    assertThat(sent).hasSize(2);
  }
}
