package io.balsa.raft.spring;

import static io.balsa.raft.spring.ReplicasTest.explain;
import static io.balsa.raft.spring.ReplicasTest.freeAddresses;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.springframework.core.env.StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
import static org.springframework.core.env.StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME;

import io.balsa.raft.RaftNode;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.transport.netty.FreePort;
import io.balsa.raft.transport.netty.certificates.PastedKey;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.URL;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.DefaultResourceLoader;

/** Mistakes in the configuration that must fail the start, and the correct uses next to them. */
class ConfigurationMistakesTest {
  @TempDir private Path directory;
  private ClassLoader loader = getClass().getClassLoader();

  @ParameterizedTest
  @ValueSource(
      strings = {
        "jar:file:/orders/target/orders.jar!/",
        "jar:file:/orders/target/classes/orders.jar!/",
        "file:/workspace/BOOT-INF/classes/", // buildpacks
        "file:/app/classes/", // Jib
        "file:/build/classes/app/BOOT-INF/classes/",
        "file:/srv/out/production/orders/config/",
        "file:/tomcat/webapps/orders/WEB-INF/classes/"
      })
  void packagedServiceNeedsItsMembers(String root) throws IOException {
    loadFrom(root);
    assertThat(refusal(() -> start("--spring.profiles.active=clutser")))
        .contains("balsa.members", "clutser");
  }

  @Test
  void packagedServiceStartsWithTheSuggestedArguments() throws IOException {
    loadFrom("jar:file:/orders.jar!/");
    String suggested = catchThrowable(this::start).getMessage().replaceFirst("(?s).*? --", "--");
    String local =
        suggested
            .replace("n1=localhost:7001", freeAddresses("n1"))
            .replace("=data", "=" + directory);
    assertThatNoException().isThrownBy(() -> start(local.split(" (?=--)")));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "file:/orders/target/classes/",
        "file:/C:/My%20Projects/orders/target/test-classes/", // Failsafe uses the jar for the rest
        "file:/orders/build/classes/java/main/",
        "file:/orders/build/classes/kotlin/test/",
        "file:/orders/out/production/classes/", // IntelliJ IDEA
        "file:/orders/bin/main/" // Eclipse and VS Code with Gradle
      })
  void serviceInDevelopmentNeedsNoProperties(String root) throws IOException {
    loadFrom(root);
    assertThatNoException().isThrownBy(this::start);
  }

  @ParameterizedTest
  @ValueSource(strings = {"balsa.member", "balsa.skip", "balsa.tls.administrator"})
  void refusesAnUnknownProperty(String name) throws IOException {
    Path file = Files.writeString(directory.resolve("own.properties"), name + "=x");
    assertThat(refusal(() -> start("--" + name + "=x"))).contains(name);
    assertThat(refusal(() -> start("--spring.config.import=" + file.toUri())))
        .contains(name, "own.properties");
  }

  @Test
  void ignoresTheVariablesOfTheToolAndSystemProperties() {
    StandardEnvironment environment = new StandardEnvironment();
    MutablePropertySources sources = environment.getPropertySources();
    sources.addFirst(
        new SystemEnvironmentPropertySource(
            SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME,
            Map.of("BALSA_NODES", "localhost:7001", "BALSA_TOOL_KEY", "ops.key")));
    sources.addFirst(
        new MapPropertySource(
            SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME, Map.of("balsa.skip", "default:17")));
    assertThatNoException().isThrownBy(() -> service().environment(environment).run().close());
  }

  @Test
  void acceptsAListThatOverridesALongerOne() throws IOException {
    Path file =
        Files.writeString(directory.resolve("own.yaml"), "balsa.members: [a:7001, b:7001, c:7001]");
    assertThatNoException()
        .isThrownBy(() ->
            start(
                "--spring.config.import=" + file.toUri(),
                "--balsa.members=" + freeAddresses("n1"),
                "--balsa.id=n1",
                "--balsa.data=" + directory.resolve("n1"),
                "--balsa.insecure=true"));
  }

  @ParameterizedTest
  @MethodSource("io.balsa.raft.transport.netty.certificates.PastedKey#forms")
  void neverRepeatsAKeyThatWasGivenAsAPath(PastedKey key) throws IOException {
    Path certificate = Files.createFile(directory.resolve("n1.pem"));
    for (String name : List.of("balsa.tls.key", "balsa.tls.private-key", "balsa.tls.bundle")) {
      String report =
          refusal(() ->
              start(
                  "--balsa.members=n1=localhost:7001",
                  "--balsa.id=n1",
                  "--balsa.data=" + directory.resolve("n1"),
                  "--balsa.tls.cluster=orders",
                  "--balsa.tls.certificate=" + certificate,
                  "--" + name + "=" + key.text()));
      assertThat(report).doesNotContain(key.excerpt()).contains(name);
    }
  }

  /** Starts a node from a file, and returns its id and members. */
  private String startFrom(String name, String text, Charset charset) throws IOException {
    Path file = Files.writeString(directory.resolve(name), text, charset);
    try (ConfigurableApplicationContext service =
        service().run("--spring.config.import=" + file.toUri())) {
      assertThat(service.getBeanNamesForType(RaftNode.class)).hasSize(1);
      ClusterMembers cluster = ClusterMembers.of(service.getBean(BalsaProperties.class));
      return cluster.id() + " of " + cluster.nodes();
    }
  }

  private String data() {
    return directory.resolve("data").toString().replace('\\', '/');
  }

  @ParameterizedTest
  @ValueSource(strings = {"%s, %s,", "|\n    %s\n    %s", "\n    - %s, %s"})
  void ignoresStrayWhiteSpaceAndSeparators(String list) throws IOException {
    String[] members = freeAddresses("n1", "n2").split(",");
    String yaml =
        "balsa:\n  id: \"n1\\n\"\n  insecure: true\n  data: \"%s \\n\"\n  members: %s\n"
            .formatted(data(), list.formatted(members[0], members[1]));
    assertThat(startFrom("own.yaml", yaml, UTF_8)).isEqualTo("n1 of " + List.of(members));
    assertThat(directory.resolve("data")).isNotEmptyDirectory();
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "a name cannot end with a space")
  void keepsDataInADirectoryWithAStraySpace() throws IOException {
    String text =
        "balsa.id=n1\nbalsa.insecure=true\nbalsa.members=%s\nbalsa.data=%s \n"
            .formatted(freeAddresses("n1"), data());
    startFrom("own.properties", text, UTF_8);
    Files.move(directory.resolve("data"), directory.resolve("data "));
    startFrom("own.properties", text, UTF_8);
    assertThat(directory.resolve("data")).doesNotExist();
  }

  @Test
  void readsTheFirstPropertyAfterAByteOrderMark() throws IOException {
    String text =
        "\uFEFFbalsa.id=n1\r\nbalsa.insecure=true \r\nbalsa.members=%s\r\nbalsa.data=%s\r\n"
            .formatted(freeAddresses("n1"), data());
    assertThat(startFrom("own.properties", text, UTF_8)).startsWith("n1 of");
  }

  @Test
  void refusesPropertiesThatSpringBootMisreads() {
    assertThat(refusal(() -> startFrom("own.properties", "\uFEFF#balsa.insecure=true", UTF_8)))
        .contains("own.properties", "byte order mark");
    assertThat(refusal(() -> startFrom("own.properties", "balsa.insecure=true", UTF_16)))
        .contains("own.properties", "UTF-16");
  }

  @ParameterizedTest
  @ValueSource(strings = {"ops # not ann", "ops;ann", "${ADMINISTRATORS}"})
  void refusesAnAdministratorThatNoCertificateCanName(String name) throws IOException {
    Path file = Files.createFile(directory.resolve("empty.pem"));
    String report =
        refusal(() ->
            start(
                "--balsa.members=n1=localhost:7001",
                "--balsa.id=n1",
                "--balsa.data=" + data(),
                "--balsa.tls.cluster=orders",
                "--balsa.tls.certificate=" + file,
                "--balsa.tls.key=" + file,
                "--balsa.tls.authorities=" + file,
                "--balsa.tls.administrators=" + name));
    assertThat(report).contains("administrators", name);
  }

  /** A member with a host name listens on all interfaces. */
  private ConfigurableApplicationContext startReachable(String yaml) throws IOException {
    Path file = Files.writeString(directory.resolve("own.yaml"), yaml);
    return service()
        .run(
            "--spring.config.import=" + file.toUri(),
            "--balsa.members=n1.invalid:" + FreePort.find(),
            "--balsa.id=n1",
            "--balsa.data=" + directory.resolve("n1"),
            "--balsa.insecure=true");
  }

  @Test
  void reachableNodeCreatesAClusterOnlyWithAValidDate() throws Exception {
    for (String yaml :
        List.of(
            "other: property",
            "balsa.bootstrap-until: 2020-01-31",
            "balsa.bootstrap-until: ${UNTIL:}")) {
      try (ConfigurableApplicationContext service = startReachable(yaml)) {
        NodeStatus.Health health = service.getBean(RaftNode.class).status().health();
        assertThat(health.state()).isEqualTo(NodeStatus.State.WAITING);
        assertThat(health.problem()).contains(directory.toString(), "balsa.bootstrap-until");
      }
    }
    try (ConfigurableApplicationContext service =
        startReachable("balsa.bootstrap-until: 9999-12-31")) {
      service.getBean(RaftNode.class).ready().get(2, TimeUnit.MINUTES);
    }
  }

  @Test
  void badlyWrittenDateIsRefusedWithItsFormat() {
    assertThat(refusal(() -> startReachable("balsa.bootstrap-until: 5.1.2027")))
        .contains("balsa.bootstrap-until", "5.1.2027", "yyyy-mm-dd");
  }

  @Test
  void temporaryNodeIgnoresAnExpiredDate() throws Exception {
    try (ConfigurableApplicationContext service =
        service().run("--balsa.bootstrap-until=2020-01-31")) {
      service.getBean(RaftNode.class).ready().get(2, TimeUnit.MINUTES);
    }
  }

  /** Makes the class path of the service appear to have a single root. */
  private void loadFrom(String root) throws IOException {
    URL url = URI.create(root).toURL();
    loader =
        new ClassLoader(getClass().getClassLoader()) {
          @Override
          public Enumeration<URL> getResources(String name) throws IOException {
            return name.isEmpty()
                ? Collections.enumeration(List.of(url))
                : super.getResources(name);
          }
        };
  }

  private SpringApplicationBuilder service() {
    return new SpringApplicationBuilder(ReplicasTest.Service.class)
        .web(WebApplicationType.NONE)
        .resourceLoader(new DefaultResourceLoader(loader));
  }

  private void start(String... arguments) {
    service().run(arguments).close();
  }

  /** Returns all that Spring Boot may print about the failure: its report and the stack trace. */
  private static String refusal(ThrowingCallable start) {
    Throwable failure = catchThrowable(start);
    assertThat(failure).as("the failure of the start").isNotNull();
    StringWriter trace = new StringWriter();
    failure.printStackTrace(new PrintWriter(trace));
    return explain(failure, new StandardEnvironment()) + trace;
  }
}
