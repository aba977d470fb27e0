package io.balsa.raft.spring;

import static io.balsa.raft.spring.ReplicasTest.freeAddresses;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftNode;
import io.balsa.raft.model.Member;
import io.balsa.raft.status.NodeStatus;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** The probes and the health of replicas in a cluster of two nodes. */
@Tag("slow")
class HealthTest {
  private static final String STRICT_READINESS =
      "management.endpoint.health.group.readiness.include=readinessState,balsa";
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  private final List<ConfigurableApplicationContext> replicas = new ArrayList<>();
  @TempDir private Path directory;
  private String members;

  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  static class Service {}

  @Configuration(proxyBeanMethods = false)
  static class ServiceWithStateMachine extends Service {
    @Bean
    StarterTest.Counter counter() {
      return new StarterTest.Counter();
    }
  }

  @BeforeEach
  void chooseMembers() throws IOException {
    members = freeAddresses("n1", "n2");
  }

  @AfterEach
  void stop() {
    for (ConfigurableApplicationContext replica : replicas) {
      // Otherwise, the replica would wait until the other node can work without it.
      replica.getBeanProvider(NodeProcess.class).ifAvailable(process -> process.node().close());
      replica.close();
    }
  }

  @Test
  void serviceWithOnlyCoordinationStaysReadyOnceItHasCaughtUp() throws Exception {
    ConfigurableApplicationContext n1 = start(Service.class, "n1");
    assertThat(get(n1, "/readiness").statusCode()).as("before the bootstrap").isEqualTo(503);
    loseMajority(n1, start(Service.class, "n2"));
    assertThat(get(n1, "/readiness").statusCode()).isEqualTo(200);
    assertDegradedWithTraffic(n1);

    node(n1).close();
    assertThat(get(n1, "/readiness").statusCode()).isEqualTo(503);
    assertThat(get(n1, "/liveness").statusCode()).isEqualTo(503);
  }

  @Test
  void serviceCanAddTheIndicatorToItsReadiness() throws Exception {
    ConfigurableApplicationContext n1 = start(Service.class, "n1", STRICT_READINESS);
    loseMajority(n1, start(Service.class, "n2"));
    assertThat(get(n1, "/readiness").statusCode()).isEqualTo(503);
    assertThat(get(n1, "/liveness").statusCode()).isEqualTo(200);
  }

  @Test
  void serviceWithStateMachineIsNotReadyWithoutMajority() throws Exception {
    ConfigurableApplicationContext n1 = start(ServiceWithStateMachine.class, "n1");
    loseMajority(n1, start(ServiceWithStateMachine.class, "n2"));
    assertThat(get(n1, "/readiness").statusCode()).isEqualTo(503);
    assertThat(get(n1, "/liveness").statusCode()).isEqualTo(200);
  }

  @ParameterizedTest
  @ValueSource(classes = {Service.class, ServiceWithStateMachine.class})
  void removedReplicaIsNotReadyEvenAfterARestart(Class<?> service) throws Exception {
    ConfigurableApplicationContext n1 = start(service, "n1");
    ConfigurableApplicationContext n2 = start(service, "n2");
    await(() -> get(n2, "/readiness").statusCode() == 200);
    node(n1).changeConfiguration(current -> current.without("n2")).get();
    await(() -> node(n2).status().health().state() == NodeStatus.State.REMOVED);
    assertLiveButNotReady(n2);

    replicas.remove(n2);
    n2.close();
    ConfigurableApplicationContext restarted = start(service, "n2");
    // The node reports its removal, or a missing leader if it has forgotten the commit index.
    await(() -> !node(restarted).status().health().problem().isEmpty());
    assertLiveButNotReady(restarted);
    await(() -> get(n1, "/readiness").statusCode() == 200);

    Member again = Member.parse(members.split(",")[1]);
    node(n1).changeConfiguration(current -> current.withVoter(again)).get();
    await(() -> get(restarted, "/readiness").statusCode() == 200);
  }

  private static void assertLiveButNotReady(ConfigurableApplicationContext replica)
      throws Exception {
    assertThat(get(replica, "/readiness").statusCode()).isEqualTo(503);
    assertThat(get(replica, "/liveness").statusCode()).as("a restart is no cure").isEqualTo(200);
  }

  @Test
  void replicaWithoutNodeReportsTheCluster() throws Exception {
    ConfigurableApplicationContext web = start(Service.class, "web");
    ConfigurableApplicationContext strict = start(Service.class, "strict", STRICT_READINESS);
    assertDegradedWithTraffic(web); // no node responds
    start(Service.class, "n1");
    assertDegradedWithTraffic(web); // no leader
    assertThat(get(strict, "/readiness").statusCode()).isEqualTo(503);
    start(Service.class, "n2");
    await(() -> get(web, "/balsa").body().contains("\"UP\""));
    await(() -> get(strict, "/readiness").statusCode() == 200);
  }

  private static void assertDegradedWithTraffic(ConfigurableApplicationContext replica)
      throws Exception {
    assertThat(get(replica, "").statusCode()).isEqualTo(200);
    assertThat(get(replica, "/balsa").body())
        .contains("\"DEGRADED\"")
        .containsPattern("\"reason\":\"[^\"]");
  }

  private static void loseMajority(
      ConfigurableApplicationContext remaining, ConfigurableApplicationContext lost)
      throws Exception {
    await(() -> get(remaining, "/readiness").statusCode() == 200);
    node(lost).close();
    await(() -> node(remaining).status().leader() == null);
    await(() -> !node(remaining).status().ready().ok());
  }

  private static void await(Callable<Boolean> condition) throws Exception {
    while (!condition.call()) {
      Thread.sleep(20); // the test has a timeout
    }
  }

  private ConfigurableApplicationContext start(Class<?> service, String id, String... properties) {
    ConfigurableApplicationContext replica =
        new SpringApplicationBuilder(service)
            .properties(
                "balsa.members=" + members,
                "balsa.id=" + id,
                "balsa.insecure=true",
                "balsa.data=" + directory.resolve(id),
                "server.port=0",
                "management.endpoint.health.show-details=always")
            .properties(properties)
            .run();
    replicas.add(replica);
    return replica;
  }

  private static RaftNode<?> node(ConfigurableApplicationContext replica) {
    return replica.getBean(RaftNode.class);
  }

  private static HttpResponse<String> get(ConfigurableApplicationContext replica, String path)
      throws Exception {
    String port = replica.getEnvironment().getProperty("local.server.port");
    URI uri = URI.create("http://localhost:" + port + "/actuator/health" + path);
    return HTTP.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString());
  }
}
