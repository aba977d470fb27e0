package io.balsa.raft.examples.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.awaitility.Durations.TWO_MINUTES;

import io.balsa.raft.RaftGroup;
import io.balsa.raft.RaftNode;
import io.balsa.raft.coordination.Coordination;
import io.balsa.raft.transport.netty.FreePort;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.web.client.RestClient;

/** Several replicas of the service. */
@Tag("slow")
class ReplicatedServiceTest {
  @TempDir private Path directory;

  @EnableAutoConfiguration
  static class OnlyLocks {}

  private static String twoMembers() throws IOException {
    return "n1=localhost:%d,n2=localhost:%d".formatted(FreePort.find(), FreePort.find());
  }

  @Test
  void replicaWithoutNodeSendsCommandsAndQueries() throws IOException {
    String member = twoMembers().split(",")[0];
    try (ConfigurableApplicationContext n1 = start(JobService.class, member, "n1");
        ConfigurableApplicationContext further = start(JobService.class, member, "n4")) {
      awaitReadiness(n1, HttpStatus.OK);
      Job job = further.getBean(JobController.class).put("report", "0 0 0 1 1 *").join();
      assertThat(n1.getBean(JobController.class).list().join()).containsEntry("report", job);
      assertThat(further.getBean(JobController.class).list().join()).containsEntry("report", job);
    }
  }

  @Test
  void replicaKeepsItsTrafficUnlessItsReadinessIncludesTheIndicator() throws IOException {
    String members = twoMembers();
    String strict = "management.endpoint.health.group.readiness.include=readinessState,balsa";
    try (ConfigurableApplicationContext n1 = start(OnlyLocks.class, members, "n1");
        ConfigurableApplicationContext n2 = start(OnlyLocks.class, members, "n2");
        ConfigurableApplicationContext client = start(OnlyLocks.class, members, "client", strict)) {
      awaitReadiness(n1, HttpStatus.OK);
      awaitReadiness(client, HttpStatus.OK);
      n2.getBean(RaftNode.class).close();
      await().atMost(TWO_MINUTES).until(() -> get(n1, "/balsa").getBody().contains("DEGRADED"));
      assertThat(get(n1, "/readiness").getStatusCode()).isEqualTo(HttpStatus.OK);
      assertThat(get(n1, "").getStatusCode()).isEqualTo(HttpStatus.OK);
      assertThat(get(n1, "").getBody()).containsPattern("\"reason\":\"[^\"]");
      awaitReadiness(client, HttpStatus.SERVICE_UNAVAILABLE);
    }
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void runnerReportsAStoppedNodeOnce(CapturedOutput log) throws Exception {
    JobRunner runner;
    try (ConfigurableApplicationContext n1 =
        start(JobService.class, twoMembers().split(",")[0], "n1")) {
      runner = new JobRunner(n1.getBean(Coordination.class), n1.getBean(RaftGroup.class), "n1");
    }
    int start = log.length();

    runner.runNextJob();
    runner.runNextJob();

    assertThat(log.getAll().substring(start)).containsOnlyOnce("Cannot read the jobs");
  }

  private ConfigurableApplicationContext start(
      Class<?> service, String members, String id, String... properties) {
    return new SpringApplicationBuilder(service)
        .properties(
            "balsa.members=" + members,
            "balsa.id=" + id,
            "balsa.insecure=true",
            "balsa.data=" + directory.resolve(id),
            "server.port=0",
            "management.endpoint.health.show-details=always")
        .properties(properties)
        .run();
  }

  private static void awaitReadiness(ConfigurableApplicationContext replica, HttpStatus status) {
    await().atMost(TWO_MINUTES).until(() -> get(replica, "/readiness").getStatusCode() == status);
  }

  private static ResponseEntity<String> get(ConfigurableApplicationContext replica, String path) {
    String port = replica.getEnvironment().getProperty("local.server.port");
    return RestClient.builder()
        .defaultStatusHandler(status -> true, (request, response) -> {})
        .build()
        .get()
        .uri("http://localhost:" + port + "/actuator/health" + path)
        .retrieve()
        .toEntity(String.class);
  }
}
