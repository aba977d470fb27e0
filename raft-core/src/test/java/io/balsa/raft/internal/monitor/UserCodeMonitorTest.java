package io.balsa.raft.internal.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class UserCodeMonitorTest {
  /** The groups of a host share threads, so the calls of a state machine move between them. */
  @Test
  void callsHaveTheirClassLoaderOnEachThread() throws InterruptedException {
    ClassLoader loader = new ClassLoader() {};
    UserCodeMonitor monitor = new UserCodeMonitor(loader, () -> false);
    List<ClassLoader> seen = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      Thread thread =
          new Thread(() -> {
            monitor.begin("apply", 1);
            seen.add(Thread.currentThread().getContextClassLoader());
            monitor.end();
          });
      thread.start();
      thread.join();
    }
    assertThat(seen).containsExactly(loader, loader);
  }
}
