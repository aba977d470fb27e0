package io.balsa.raft.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.RaftGroup;
import io.balsa.raft.RaftNode;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.coordination.Coordination;
import io.balsa.raft.coordination.Grant;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.transport.netty.FreePort;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.io.support.SpringFactoriesLoader;
import org.springframework.core.io.support.SpringFactoriesLoader.ArgumentResolver;

/** Three replicas of an application with different properties. */
class ReplicasTest {
  @TempDir static Path directory;

  private static String members;
  private static final Map<String, ConfigurableApplicationContext> REPLICAS = new LinkedHashMap<>();

  @Configuration(proxyBeanMethods = false)
  @ImportAutoConfiguration({
    BalsaAutoConfiguration.class,
    BalsaMonitoringAutoConfiguration.class,
    ApplicationAvailabilityAutoConfiguration.class
  })
  static class Service {}

  @BeforeAll
  static void start() throws Exception {
    members = freeAddresses("n1", "n2", "n3");
    for (String id : List.of("n1", "n2", "n3")) {
      REPLICAS.put(id, start(id, "balsa.insecure=true", "balsa.data=" + directory.resolve(id)));
    }
    for (ConfigurableApplicationContext replica : REPLICAS.values()) {
      node(replica).ready().get(1, TimeUnit.MINUTES);
    }
  }

  @Configuration(proxyBeanMethods = false)
  static class WaitingService extends Service {
    @Bean
    Long settings(Coordination coordination) {
      return coordination.counter("starts").add(1).join();
    }
  }

  /**
   * The other replicas still have the shorter list, as at the beginning of a rolling upgrade. The
   * service uses the cluster during its start.
   */
  @Test
  void replicaWithMoreMembersJoins() throws Exception {
    String longer = members + "," + freeAddresses("n4");
    ConfigurableApplicationContext n4 =
        start(
            WaitingService.class,
            "n4",
            "balsa.members=" + longer,
            "balsa.insecure=true",
            "balsa.data=" + directory.resolve("n4"));
    REPLICAS.put("n4", n4);
    while (!node(n4).status().configuration().isVoter(new NodeId("n4"))) {
      Thread.sleep(20); // the node first receives the log
    }
  }

  @Test
  void refusesCommandsWithoutAStateMachine() {
    ConfigurableApplicationContext replica = REPLICAS.values().iterator().next();
    assertThatThrownBy(() -> replica.getBean(RaftGroup.class))
        .hasRootCauseInstanceOf(IllegalStateException.class);
  }

  @Test
  void replicaWithoutNodeSharesLocks() throws Exception {
    try (ConfigurableApplicationContext client = start("web", "balsa.insecure=true")) {
      assertThat(client.getBeanProvider(RaftNode.class).getIfAvailable()).isNull();
      try (Grant grant = client.getBean(Coordination.class).lock("printer").acquire()) {
        ConfigurableApplicationContext other = REPLICAS.values().iterator().next();
        assertThat(other.getBean(Coordination.class).lock("printer").tryAcquire()).isNull();
        assertThat(grant.isValid()).isTrue();
      }
      ClientEndpoint endpoint = client.getBean(ClientEndpoint.class);
      ClientEndpoint.Status status = endpoint.status();
      while (!status.problem().isEmpty()) { // an election is possible at any time
        assertThat(Thread.interrupted()).as("the test has timed out").isFalse();
        status = endpoint.status();
      }
      assertThat(status.client()).isEqualTo("web");
      assertThat(status.leader()).startsWith("n");
      assertThat(status.members()).contains(members.split(","));
    }
  }

  @Test
  void replicaWithoutNodeNamesTheProblemOfTheCluster() throws Exception {
    try (ConfigurableApplicationContext client =
        start("web", "balsa.members=" + freeAddresses("n5"), "balsa.insecure=true")) {
      assertThat(client.getBean(ClientEndpoint.class).status().problem()).isNotEmpty();
    }
  }

  @Test
  void probesOfAReplicaWithoutNodeFailOnlyAfterTheEndOfItsClient() throws Exception {
    try (ConfigurableApplicationContext client =
        start("web", "balsa.members=" + freeAddresses("n5"), "balsa.insecure=true")) {
      ApplicationAvailability availability = client.getBean(ApplicationAvailability.class);
      assertThat(availability.getLivenessState()).isEqualTo(LivenessState.CORRECT);
      assertThat(availability.getReadinessState()).isEqualTo(ReadinessState.ACCEPTING_TRAFFIC);
      client.getBean(RaftClient.class).close();
      assertThat(availability.getLivenessState()).isEqualTo(LivenessState.BROKEN);
      assertThat(availability.getReadinessState()).isEqualTo(ReadinessState.REFUSING_TRAFFIC);
    }
  }

  /** The other node may run, but with other keys or at another address. */
  @Test
  void waitingReplicaNamesTheReason() throws Exception {
    try (ConfigurableApplicationContext n5 =
        start(
            "n5",
            "balsa.members=" + freeAddresses("n5", "n6"),
            "balsa.insecure=true",
            "balsa.data=" + directory.resolve("n5"))) {
      ClusterEndpoint endpoint = n5.getBean(ClusterEndpoint.class);
      while (!endpoint.status().unreachable().toString().contains("n6=connection refused")) {
        Thread.sleep(20); // the first reason is that the node is not connected yet
      }
    }
  }

  @Configuration(proxyBeanMethods = false)
  static class ServiceWithStateMachine extends Service {
    @Bean
    StarterTest.Counter counter() {
      return new StarterTest.Counter();
    }
  }

  @Test
  void firstStateMachineKeepsTheCounters() throws Exception {
    String[] properties = {
      "balsa.members=" + freeAddresses("n7"),
      "balsa.insecure=true",
      "balsa.data=" + directory.resolve("n7")
    };
    long invoices = 0;
    for (Class<?> release : List.of(Service.class, ServiceWithStateMachine.class)) {
      try (ConfigurableApplicationContext n7 = start(release, "n7", properties)) {
        assertThat(n7.getBean(Coordination.class).counter("invoice").add(1).join())
            .isEqualTo(++invoices);
        node(n7).snapshot().join();
      }
    }
  }

  @Configuration(proxyBeanMethods = false)
  static class NodeUser extends Service {
    @Bean
    String id(RaftNode<?> node) {
      return node.status().id().value();
    }
  }

  @Test
  void replicaWithoutNodeCannotInjectOne() {
    ConfigurableEnvironment environment = new StandardEnvironment();
    environment
        .getPropertySources()
        .addFirst(
            new MapPropertySource(
                "test",
                Map.of("balsa.members", members, "balsa.id", "web", "balsa.insecure", "true")));
    assertThatThrownBy(() ->
            new SpringApplicationBuilder(NodeUser.class)
                .web(WebApplicationType.NONE)
                .environment(environment)
                .run())
        .satisfies(failure ->
            assertThat(explain(failure, environment))
                .startsWith("The application injects a RaftNode, but this process, web, has no"));
  }

  @Configuration(proxyBeanMethods = false)
  static class ServiceWithoutItsStateMachine extends Service {
    @Bean
    String user(RaftNode<StarterTest.Counter> node) {
      return node.toString();
    }
  }

  /** The node would accept the commands of the application, and ignore them. */
  @Test
  void serviceMustDefineItsStateMachineAsABean() {
    assertThatThrownBy(() ->
            new SpringApplicationBuilder(ServiceWithoutItsStateMachine.class)
                .web(WebApplicationType.NONE)
                .run()
                .close())
        .satisfies(failure ->
            assertThat(explain(failure, new StandardEnvironment()))
                .contains("Counter>", "state machine"));
  }

  static String freeAddresses(String... ids) throws IOException {
    List<String> addresses = new ArrayList<>();
    for (String id : ids) {
      addresses.add(id + "=localhost:" + FreePort.find());
    }
    return String.join(",", addresses);
  }

  private static ConfigurableApplicationContext start(String id, String... properties) {
    return start(Service.class, id, properties);
  }

  private static ConfigurableApplicationContext start(
      Class<?> service, String id, String... properties) {
    return new SpringApplicationBuilder(service)
        .web(WebApplicationType.NONE)
        .properties("balsa.members=" + members, "balsa.id=" + id)
        .properties(properties)
        .run();
  }

  private static RaftNode<?> node(ConfigurableApplicationContext replica) {
    return replica.getBean(RaftNode.class);
  }

  @AfterAll
  static void stop() {
    REPLICAS.values().forEach(replica -> node(replica).close()); // so that no replica waits
    REPLICAS.values().forEach(ConfigurableApplicationContext::close);
  }

  /** The next holder does not wait for the session timeout, nor the cluster for an election. */
  @Test
  void closedReplicaHandsOverItsLocksAndTheLeadership() throws Exception {
    NodeId leader = node(REPLICAS.get("n1")).status().leader();
    ConfigurableApplicationContext closing = REPLICAS.remove(leader.value());
    Grant held = closing.getBean(Coordination.class).lock("printer").acquire();
    held.onLost(held::close);
    ApplicationAvailability availability = closing.getBean(ApplicationAvailability.class);
    assertThat(availability.getReadinessState()).isEqualTo(ReadinessState.ACCEPTING_TRAFFIC);
    closing.close();
    assertThat(availability.getReadinessState()).isEqualTo(ReadinessState.REFUSING_TRAFFIC);
    assertThat(availability.getLivenessState()).isEqualTo(LivenessState.BROKEN);
    assertThat(REPLICAS.values())
        .anySatisfy(replica ->
            assertThat(node(replica).events().toString())
                .contains(leader + " transferred the leadership"));
    ConfigurableApplicationContext other = REPLICAS.values().iterator().next();
    try (Grant grant = other.getBean(Coordination.class).lock("printer").tryAcquire()) {
      assertThat(grant).isNotNull();
    }
  }

  @Test
  void invalidPropertiesGetAnExplanation() {
    assertExplained(
        "balsa.members is [" + members.replace(",", ", ") + "], but balsa.tls is missing.",
        "balsa.data=" + directory.resolve("n4"));
    assertExplained("balsa.data is missing.", "balsa.insecure=true");
    assertExplained("balsa.data is missing.", "balsa.insecure=true", "balsa.data=");
    assertExplained(
        "The node n3 cannot start: the data directory \"%s\" does not exist"
            .formatted(Path.of("target/${NO_VOLUME}")),
        "balsa.insecure=true",
        "balsa.data=target/${NO_VOLUME}");
    assertExplained(
        "balsa.tls.certificate is /missing.pem, which is not a readable file.",
        "balsa.data=" + directory.resolve("n4"),
        "balsa.tls.cluster=orders",
        "balsa.tls.certificate=/missing.pem");
    assertExplained(
        "balsa.data is /data, but balsa.members is missing.", "balsa.data=/data", "balsa.members=");
    assertExplained(
        "balsa.tls is set, but balsa.members is missing.", "balsa.tls.cluster=x", "balsa.members=");
    assertExplained("balsa.id is n3, but balsa.members is missing.", "balsa.members=");
  }

  private static void assertExplained(String problem, String... properties) {
    assertThatThrownBy(() -> start("n3", properties).close())
        .satisfies(
            failure -> assertThat(explain(failure, new StandardEnvironment())).startsWith(problem));
  }

  /** Returns the text that Spring Boot prints instead of a stack trace. */
  static String explain(Throwable failure, Environment environment) {
    for (FailureAnalyzer analyzer :
        SpringFactoriesLoader.forDefaultResourceLocation()
            .load(
                FailureAnalyzer.class,
                ArgumentResolver.of(Environment.class, environment),
                (type, name, cause) -> {})) {
      FailureAnalysis analysis = analyzer.analyze(failure);
      if (analysis != null) {
        return analysis.getDescription();
      }
    }
    return "a stack trace";
  }
}
