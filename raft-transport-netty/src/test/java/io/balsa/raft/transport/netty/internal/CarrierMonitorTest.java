package io.balsa.raft.transport.netty.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.transport.netty.TestNode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledForJreRange;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.condition.JRE;

class CarrierMonitorTest {
  private final List<Runnable> probes = new ArrayList<>();

  @Test
  @DisabledForJreRange(min = JRE.JAVA_21, max = JRE.JAVA_23)
  void warnsUntilItsThreadHasBeenWoken() throws InterruptedException {
    CarrierMonitor monitor = new CarrierMonitor(probes::add);
    for (int i = 0; i <= CarrierMonitor.CHECKS_UNTIL_WARNING; i++) {
      assertThat(monitor.warning()).isEmpty();
      monitor.check();
    }
    assertThat(monitor.warning()).contains("no carrier thread");
    assertThat(probes).hasSize(1);

    Thread probe = new Thread(probes.get(0));
    probe.start();
    TestNode.until(() -> probe.getState() == Thread.State.TIMED_WAITING);
    monitor.check();
    assertThat(probe.getState()).as("the check wakes it").isNotEqualTo(Thread.State.TIMED_WAITING);
    assertThat(monitor.warning()).as("a start alone proves nothing").isNotEmpty();
    probe.join();
    monitor.check();
    assertThat(monitor.warning()).isEmpty();
  }

  @Test
  void namesAThreadThatKeepsWaitingForAMonitorOfTheLibrary() throws InterruptedException {
    CarrierMonitor monitor =
        new CarrierMonitor(
            task -> {
              throw new RejectedExecutionException("so no probe is late");
            });
    StringBuffer contended = new StringBuffer();
    Thread ofService = new Thread(contended::reverse, "service");
    Thread ofLibrary =
        new Thread(
            () -> {
              synchronized (contended) {
                contended.reverse();
              }
            },
            "caller");
    synchronized (contended) {
      for (Thread thread : List.of(ofService, ofLibrary)) {
        thread.start();
        TestNode.until(() -> thread.getState() == Thread.State.BLOCKED);
        for (int i = 0; i < BlockedThreads.CHECKS_UNTIL_FOUND; i++) {
          assertThat(monitor.warning()).isEmpty();
          monitor.check();
        }
      }
      monitor.check();
      assertThat(monitor.warning()).startsWith("the thread caller has waited for a monitor");
    }
    ofLibrary.join();
    monitor.check();
    assertThat(monitor.warning()).isEmpty();
  }

  @Test
  void startsAnotherThreadAfterAFailedStart() {
    CarrierMonitor monitor =
        new CarrierMonitor(
            task -> {
              probes.add(task);
              throw new RejectedExecutionException("no thread");
            });
    monitor.check();
    monitor.check();
    assertThat(probes).hasSize(2);
  }

  @Test
  void replacesALostThreadAndKeepsTheWarningMeanwhile() {
    CarrierMonitor monitor = new CarrierMonitor(probes::add);
    for (int i = 0; i <= CarrierMonitor.CHECKS_OF_PROBE; i++) {
      monitor.check();
    }
    assertThat(probes).hasSize(2);
    assertThat(monitor.warning()).isNotEmpty();
  }

  @Test
  @EnabledForJreRange(min = JRE.JAVA_21)
  void reactorNoticesBusyCarriers() throws IOException {
    Reactor reactor = Reactor.ofClient(null);
    AtomicBoolean computes = new AtomicBoolean(true);
    try {
      for (int i = 0; i < Runtime.getRuntime().availableProcessors(); i++) {
        CarrierMonitor.startVirtualThread(
            () -> {
              while (computes.get()) {
                Thread.onSpinWait();
              }
            });
      }
      TestNode.until(() -> reactor.carriers().warning().contains("no carrier thread"));
      computes.set(false);
      TestNode.until(() -> reactor.carriers().warning().isEmpty());
    } finally {
      computes.set(false);
      reactor.close(Duration.ofMinutes(1));
    }
  }
}
