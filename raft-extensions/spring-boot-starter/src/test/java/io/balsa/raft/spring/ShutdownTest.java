package io.balsa.raft.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.coordination.Coordination;
import io.balsa.raft.coordination.Grant;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;

@Tag("slow")
class ShutdownTest {

  @EnableAutoConfiguration
  static class Reports implements DisposableBean {
    final CompletableFuture<Grant> elected = new CompletableFuture<>();
    private final Coordination coordination;
    private final Grant ofRequest;
    private volatile boolean hasTaskEnded;
    boolean outlivedTask;
    boolean hadLocks;

    Reports(Coordination coordination) throws InterruptedException {
      this.coordination = coordination;
      ofRequest = coordination.lock("request").acquire();
      coordination.election("reports").whenElected(this::run);
    }

    private void run(Grant grant) throws InterruptedException {
      try {
        elected.complete(grant);
        new CountDownLatch(1).await();
      } finally {
        coordination.map("progress").put("reports", "saved").join();
        hasTaskEnded = true;
      }
    }

    @Override
    public void destroy() throws Exception {
      outlivedTask = hasTaskEnded;
      hadLocks = ofRequest.isValid() && coordination.lock("cleanup").tryRun(grant -> {});
      ofRequest.close();
    }
  }

  @Test
  void electedTasksEndBeforeTheirBeansAndLocksAfterThem() {
    Reports reports;
    try (ConfigurableApplicationContext context =
        new SpringApplicationBuilder(Reports.class).web(WebApplicationType.NONE).run()) {
      reports = context.getBean(Reports.class);
      assertThat(reports.elected).succeedsWithin(Duration.ofMinutes(2));
      try (GenericApplicationContext child = new GenericApplicationContext(context)) {
        child.refresh();
      }
      assertThat(reports.elected.join().isValid()).as("after closing a child context").isTrue();
    }
    assertThat(reports.outlivedTask).isTrue();
    assertThat(reports.hadLocks).isTrue();
  }
}
