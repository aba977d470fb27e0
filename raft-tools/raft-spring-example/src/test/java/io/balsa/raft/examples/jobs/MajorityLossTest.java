package io.balsa.raft.examples.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.awaitility.Durations.TWO_MINUTES;

import io.balsa.raft.RaftNode;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.web.client.RestClient;

/** Spring Boot 4 has another API for health indicators than the version of the starter's tests. */
@Tag("slow")
class MajorityLossTest {
  @TempDir private Path directory;

  @Test
  void replicaKeepsItsTrafficUnlessItsReadinessIncludesTheIndicator() throws IOException {
    String members;
    try (ServerSocket one = new ServerSocket(0);
        ServerSocket two = new ServerSocket(0)) {
      members = "n1=localhost:%d,n2=localhost:%d".formatted(one.getLocalPort(), two.getLocalPort());
    }
    String strict = "management.endpoint.health.group.readiness.include=readinessState,balsa";
    try (ConfigurableApplicationContext n1 = start(members, "n1");
        ConfigurableApplicationContext n2 = start(members, "n2");
        ConfigurableApplicationContext client = start(members, "client", strict)) {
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

  private ConfigurableApplicationContext start(String members, String id, String... properties) {
    return new SpringApplicationBuilder(JobService.class)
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
