package io.balsa.raft.examples.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.awaitility.Durations.TWO_MINUTES;

import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.web.client.RestClient;

/** The starter needs no configuration in tests. */
@SpringBootTest(webEnvironment = WebEnvironment.RANDOM_PORT)
@Tag("slow")
class JobServiceTest {
  @Autowired private JobRunner runner;
  private final RestClient http;

  JobServiceTest(@LocalServerPort int port) {
    http =
        RestClient.builder()
            .baseUrl("http://localhost:" + port)
            .defaultStatusHandler(status -> true, (request, response) -> {})
            .build();
  }

  private ResponseEntity<String> get(String path) {
    return http.get().uri(path).retrieve().toEntity(String.class);
  }

  private ResponseEntity<String> put(String name, String cron) {
    return http.put().uri("/jobs/" + name).body(cron).retrieve().toEntity(String.class);
  }

  @Test
  void runsJobs() {
    assertThat(put("report", "* * * * * *").getStatusCode()).isEqualTo(HttpStatus.OK);
    await()
        .atMost(TWO_MINUTES)
        .until(() -> runner.jobs().get("report"), job -> job.lastRun().contains(" on "));
    assertThat(get("/jobs").getBody()).contains("\"cron\":\"* * * * * *\"");
    http.delete().uri("/jobs/report").retrieve().toBodilessEntity();
    await().atMost(TWO_MINUTES).until(runner::jobs, Map::isEmpty);
  }

  @Test
  void responseHasTheCodeOfARejection() {
    ResponseEntity<String> response =
        http.delete().uri("/jobs/absent").retrieve().toEntity(String.class);
    assertThat(response.getStatusCode()).isEqualTo(HttpStatus.BAD_REQUEST);
    assertThat(response.getBody()).contains("\"code\":\"NO_SUCH_JOB\"", "there is no job absent");
  }

  @Test
  void refusesInvalidSchedules() {
    assertThat(put("report", "daily").getStatusCode()).isEqualTo(HttpStatus.BAD_REQUEST);
  }

  @Test
  void showsTheCluster() {
    assertThat(get("/actuator/health/readiness").getBody()).isEqualTo("{\"status\":\"UP\"}");
    assertThat(get("/actuator/balsa").getBody()).contains("\"role\":\"LEADER\"");
    assertThat(get("/actuator/metrics/balsa.raft.is.leader").getBody()).contains("\"value\":1");
  }
}
