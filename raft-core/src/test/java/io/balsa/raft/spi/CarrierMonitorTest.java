package io.balsa.raft.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.condition.JRE;

class CarrierMonitorTest {
  private final List<Runnable> waiting = new ArrayList<>();

  private static void checkUntilWarningIsDue(CarrierMonitor monitor) {
    for (int i = 0; i <= CarrierMonitor.CHECKS_UNTIL_WARNING; i++) {
      assertThat(monitor.warning()).isEmpty();
      monitor.check();
    }
  }

  @Test
  void warnsUntilItsThreadHasRun() {
    CarrierMonitor monitor = new CarrierMonitor(waiting::add);
    checkUntilWarningIsDue(monitor);
    monitor.check();
    assertThat(monitor.warning()).contains("no carrier thread");
    assertThat(waiting).hasSize(1);
    waiting.get(0).run();
    monitor.check();
    assertThat(monitor.warning()).isEmpty();
  }

  @Test
  void startsAnotherThreadAfterAFailedStart() {
    CarrierMonitor monitor =
        new CarrierMonitor(
            task -> {
              waiting.add(task);
              if (waiting.size() == 1) {
                throw new IllegalStateException("no thread");
              }
              task.run();
            });
    assertThatIllegalStateException().isThrownBy(monitor::check);
    checkUntilWarningIsDue(monitor);
    assertThat(monitor.warning()).isEmpty();
  }

  @Test
  @EnabledForJreRange(min = JRE.JAVA_21)
  void noticesBusyCarriersAfterARequestOfAVirtualThread() throws Exception {
    ExecutorService virtual =
        (ExecutorService) Executors.class.getMethod("newVirtualThreadPerTaskExecutor").invoke(null);
    virtual.submit(() -> new ServiceFuture<>(ServiceFuture.IN_PLACE)).get();
    AtomicBoolean computes = new AtomicBoolean(true);
    try {
      for (int i = 0; i < Runtime.getRuntime().availableProcessors(); i++) {
        CompletableFuture<Void> started = new CompletableFuture<>();
        virtual.execute(
            () -> {
              started.complete(null);
              while (computes.get()) {
                Thread.onSpinWait();
              }
            });
        started.join();
      }
      CarrierMonitor monitor = new CarrierMonitor();
      checkUntilWarningIsDue(monitor);
      assertThat(monitor.warning()).contains("no carrier thread");
    } finally {
      computes.set(false);
      virtual.shutdown();
    }
  }
}
