package io.balsa.raft.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.balsa.raft.CommandContext;
import io.balsa.raft.CommandFailedException;
import io.balsa.raft.CommandRejectedException;
import io.balsa.raft.NotExecutedException;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RequestCodec;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.coordination.Coordination;
import io.balsa.raft.coordination.CoordinationState;
import io.balsa.raft.coordination.Grant;
import io.balsa.raft.coordination.LocalCoordination;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.integration.leader.Candidate;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.bind.annotation.RestControllerAdvice;
import org.springframework.web.server.ResponseStatusException;

/** A service with a state machine and an HTTP API, which configures nothing. */
@Tag("slow")
class StarterTest {
  private static final Duration HOUR = Duration.ofHours(1);

  private static ConfigurableApplicationContext service;

  static class Counter implements StateMachine {
    private long value;

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      value++;
      return new byte[0];
    }

    @Override
    public SnapshotWriter snapshot() {
      return out -> {};
    }

    @Override
    public void restore(InputStream snapshot) {}
  }

  @RestController
  static class CounterController {
    private final RaftNode<Counter> node;

    CounterController(RaftNode<Counter> node) {
      this.node = node;
    }

    @GetMapping("/add")
    CompletableFuture<Long> add() {
      return node.propose(new byte[0]).thenCompose(done -> node.read(counter -> counter.value));
    }

    @GetMapping("/add/{bytes}")
    CompletableFuture<byte[]> add(@PathVariable String bytes) {
      return node.propose(new byte[Integer.parseInt(bytes)]);
    }

    @RequestMapping("/fail/{kind}")
    CompletableFuture<Void> fail(@PathVariable String kind) {
      return CompletableFuture.failedFuture(failure(kind));
    }

    @RequestMapping("/join/{kind}")
    void join(@PathVariable String kind) {
      fail(kind).join();
    }

    private static RuntimeException undecodable() {
      RequestCodec<Integer, Integer> codec =
          new RequestCodec<>(
              request -> new byte[0],
              bytes -> {
                throw new IOException("card 4111");
              },
              result -> new byte[0],
              bytes -> 0);
      return catchThrowableOfType(
          CommandRejectedException.class, () -> codec.execute(new byte[0], request -> request));
    }

    private static RuntimeException failure(String kind) {
      return switch (kind) {
        case "refused" -> new NotExecutedException("no leader");
        case "invalid" -> NotExecutedException.permanent("For input string: card 4111");
        case "rejected" -> new CommandRejectedException("seat is required");
        case "undone" -> new CommandFailedException("For input string: card 4111");
        case "undecodable" -> undecodable();
        case "denied" ->
            NotExecutedException.permanent(NotExecutedException.Reason.NOT_PERMITTED, "4111");
        case "stored" -> new CommandRejectedException("cannot decode the request: card 4111");
        case "coded" ->
            CommandRejectedException.withCode("NO_SEAT", "cannot decode the request: 7");
        case "foreign" -> new IllegalArgumentException("no such order");
        case "wrapped" -> new IllegalStateException(new NotExecutedException("no leader"));
        case "translated" ->
            new ResponseStatusException(
                HttpStatus.CONFLICT, "sold out", new CommandRejectedException("no seat"));
        default -> new OutcomeUnknownException("no response");
      };
    }
  }

  /** Stands for a library for error responses. Its name sorts after those of the starter. */
  @AutoConfiguration
  @RestControllerAdvice
  static class OtherLibrary {
    @ExceptionHandler({NumberFormatException.class, IllegalStateException.class})
    ResponseEntity<String> handle(RuntimeException failure) {
      return ResponseEntity.status(HttpStatus.GONE).body(failure.getMessage());
    }
  }

  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  @ImportAutoConfiguration(OtherLibrary.class)
  static class Service {
    @Bean
    Counter counter() {
      return new Counter();
    }

    @Bean
    NodeCustomizer version() {
      return node -> node.version(2);
    }

    @Bean
    CounterController controller(RaftNode<Counter> node) {
      return new CounterController(node);
    }
  }

  @BeforeAll
  static void start() {
    service =
        new SpringApplicationBuilder(Service.class)
            .properties("server.port=0", "management.endpoints.web.exposure.include=*")
            .run();
  }

  @AfterAll
  static void stop() {
    SpringApplication.exit(service);
  }

  private static HttpResponse<String> get(String path) throws Exception {
    return send("GET", path);
  }

  private static HttpResponse<String> send(String method, String path) throws Exception {
    String port = service.getEnvironment().getProperty("local.server.port");
    return HttpClient.newHttpClient()
        .send(
            HttpRequest.newBuilder(URI.create("http://localhost:" + port + path))
                .method(method, BodyPublishers.noBody())
                .build(),
            BodyHandlers.ofString());
  }

  @Configuration(proxyBeanMethods = false)
  static class LocksOfTwoClusters {
    @Bean
    Coordination one() {
      return new LocalCoordination().connect();
    }

    @Bean
    Coordination other() {
      return new LocalCoordination().connect();
    }
  }

  @Test
  void monitorsOnlyTheLocksOfASingleCluster() {
    try (AnnotationConfigApplicationContext context =
        new AnnotationConfigApplicationContext(
            LocksOfTwoClusters.class, BalsaMonitoringAutoConfiguration.class)) {
      assertThat(context.getBeansOfType(LockMetrics.class)).isEmpty();
    }
  }

  @Test
  void replicatesTheStateMachineOfTheService() throws Exception {
    assertThat(get("/add").body()).isEqualTo("1");
    assertThat(service.getBean(RaftNode.class).version()).isEqualTo(2);
  }

  @Test
  void givesLocksBesideTheStateMachine() throws Exception {
    try (Grant grant = service.getBean(Coordination.class).lock("printer").acquire()) {
      assertThat(service.getBean(CoordinationState.class).isHeld("printer", grant.token()))
          .isTrue();
    }
  }

  @Test
  void givesLocksToSpringIntegration() throws Exception {
    Lock lock = service.getBean(ClusterLockRegistry.class).obtain("printer");
    lock.lock();
    try {
      assertThat(service.getBean(Coordination.class).lock("printer").tryAcquire()).isNull();
    } finally {
      lock.unlock();
    }
  }

  /** Spring Integration elects the process that has a lock of the registry. */
  @Test
  void electsLeadersOfSpringIntegration() throws Exception {
    BlockingQueue<String> events = new LinkedBlockingQueue<>();
    Candidate candidate =
        new DefaultCandidate("this", "reports") {
          @Override
          public void onGranted(Context context) {
            events.add("granted");
          }

          @Override
          public void onRevoked(Context context) {
            events.add("revoked");
          }
        };
    LockRegistryLeaderInitiator initiator =
        new LockRegistryLeaderInitiator(service.getBean(LockRegistry.class), candidate);
    initiator.start();
    assertThat(events.poll(1, TimeUnit.MINUTES)).isEqualTo("granted");
    assertThat(service.getBean(Coordination.class).lock("reports").tryAcquire()).isNull();
    initiator.stop();
    assertThat(events.poll(1, TimeUnit.MINUTES)).isEqualTo("revoked");
    service.getBean(Coordination.class).lock("reports").acquire().close();
  }

  private static Optional<SimpleLock> lock(String task, Duration atMost, Duration atLeast) {
    return service
        .getBean(LockProvider.class)
        .lock(new LockConfiguration(Instant.now(), task, atMost, atLeast));
  }

  @Test
  void runsScheduledTasksOnce() {
    SimpleLock first = lock("invoices", HOUR, Duration.ZERO).orElseThrow();
    assertThat(lock("invoices", HOUR, Duration.ZERO)).isEmpty();
    first.unlock();
    assertThatThrownBy(() -> lock("invoices", HOUR.multipliedBy(10_000), Duration.ZERO))
        .hasMessageContaining("365 days");
    SimpleLock second = lock("invoices", HOUR, HOUR).orElseThrow();
    second.unlock();
    assertThat(lock("invoices", HOUR, Duration.ZERO)).as("within lockAtLeastFor").isEmpty();
  }

  @Test
  void tellsClientsWhetherACommandWasExecuted() throws Exception {
    HttpResponse<String> refused = get("/fail/refused");
    assertThat(refused.statusCode()).isEqualTo(503);
    assertThat(refused.headers().firstValue("Retry-After")).hasValue("1");
    assertThat(refused.body()).doesNotContain("no leader").contains("\"executed\":\"no\"");
    assertThat(get("/fail/invalid").statusCode()).isEqualTo(400);
    assertThat(get("/fail/denied").statusCode()).isEqualTo(500);
    assertThat(get("/fail/rejected").statusCode()).isEqualTo(400);
    HttpResponse<String> tooLarge = get("/add/" + (80 << 20));
    assertThat(tooLarge.statusCode()).isEqualTo(400);
    assertThat(tooLarge.body()).contains("too large", "\"executed\":\"no\"");
    HttpResponse<String> unknown = get("/fail/unknown");
    assertThat(unknown.statusCode()).isEqualTo(504);
    assertThat(unknown.body()).doesNotContain("no response").contains("\"executed\":\"unknown\"");
  }

  /** The controller may have placed an order before the call that failed. */
  @Test
  void invitesNoRepetitionOfARequestThatMayHaveHadAnEffect() throws Exception {
    for (String method : List.of("POST", "PATCH", "PUT", "DELETE")) {
      HttpResponse<String> refused = send(method, "/join/refused");
      assertThat(refused.statusCode()).as(method).isEqualTo(504);
      assertThat(refused.headers().firstValue("Retry-After")).isEmpty();
      assertThat(refused.body()).contains("\"executed\":\"unknown\"");
      HttpResponse<String> rejected = send(method, "/fail/rejected");
      assertThat(rejected.statusCode()).as(method).isEqualTo(400);
      assertThat(rejected.body()).contains("\"executed\":\"unknown\"");
    }
  }

  @Test
  void quotesOnlyTheRejectionsOfTheStateMachine() throws Exception {
    assertThat(get("/fail/rejected").body()).contains("seat is required");
    assertThat(get("/fail/invalid").body()).doesNotContain("4111");
    assertThat(get("/fail/undecodable").body()).doesNotContain("4111");
    assertThat(get("/fail/stored").body()).doesNotContain("4111");
    assertThat(get("/fail/coded").body()).contains("\"code\":\"NO_SEAT\"", "the request: 7");
    HttpResponse<String> undone = get("/fail/undone");
    assertThat(undone.statusCode()).isEqualTo(500);
    assertThat(undone.body()).doesNotContain("4111");
    assertThat(get("/add/" + (80 << 20)).body()).doesNotContain("heap");
  }

  @Test
  void leavesOtherExceptionsToTheirHandlers() throws Exception {
    assertThat(get("/add/many").statusCode()).isEqualTo(410);
    for (String path : List.of("/fail/", "/join/")) {
      assertThat(get(path + "wrapped").statusCode()).as(path).isEqualTo(410);
      assertThat(get(path + "translated").statusCode()).as(path).isEqualTo(409);
      assertThat(get(path + "foreign").statusCode()).as(path).isEqualTo(500);
    }
  }

  @Test
  void publishesMetricsAndTheCluster() throws Exception {
    assertThat(service.getBean(MeterRegistry.class).get("balsa.raft.has.leader").gauge().value())
        .isEqualTo(1);
    try (Grant grant = service.getBean(Coordination.class).lock("counted").acquire()) {
      assertThat(service.getBean(MeterRegistry.class).get("balsa.locks.held").gauge().value())
          .as("with %s", grant)
          .isPositive();
      assertThat(get("/actuator/balsa").body()).contains("\"lock/counted\"");
      assertThat(get("/actuator/locks").body())
          .contains("\"lock/counted\"", "\"holder\":", "\"age\":\"PT", "\"waiters\":0");
    }
    assertThat(get("/actuator/balsa").body()).contains("\"role\":\"LEADER\"", "\"conditions\":[");
  }

  @Test
  void probesDependOnTheNode() throws Exception {
    assertThat(get("/actuator/health/readiness").statusCode()).isEqualTo(200);
    assertThat(get("/actuator/health/liveness").statusCode()).isEqualTo(200);
  }
}
