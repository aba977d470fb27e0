package io.balsa.raft.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.NotExecutedException;
import io.balsa.raft.coordination.Coordination;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.spi.Principal;
import io.balsa.raft.transport.netty.Authorizer;
import io.balsa.raft.transport.netty.Authorizer.Action;
import io.balsa.raft.transport.netty.IdentityMapper;
import io.balsa.raft.transport.netty.Tls;
import io.balsa.raft.transport.netty.certificates.Authority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundleRegistry;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Replicas whose keys come from an SSL bundle. */
@Tag("slow")
class SslBundleTest {
  private static final Authority COMPANY = new Authority("company");
  private static final String BUNDLE = "spring.ssl.bundle.pem.company.";
  private static final String NODES = "balsa.tls.node-names=orders-*.example.com";
  private static final String CLIENTS = "balsa.tls.client-names=shop.example.com";

  @TempDir private Path directory;
  private String members;
  private String trustStore;

  @Configuration(proxyBeanMethods = false)
  @ImportAutoConfiguration({BalsaAutoConfiguration.class, SslAutoConfiguration.class})
  static class Service {}

  @Configuration(proxyBeanMethods = false)
  static class ServiceWithMapper extends Service {
    @Bean
    IdentityMapper identities() {
      return (certificate, cluster) -> new Principal.Node(cluster, new NodeId("orders-1"));
    }
  }

  @Configuration(proxyBeanMethods = false)
  static class ServiceWithAuthorizer extends Service {
    @Bean
    Authorizer rules() {
      return (principal, action, group) ->
          switch (principal) {
            case Principal.Node node ->
                !node.id().value().equals("orders-9")
                    && Authorizer.DEFAULT.permits(node, action, group);
            case Principal.Client client ->
                action == Action.CLIENT_READ || client.name().equals("shop.example.com");
            case Principal.Anonymous _ -> false;
          };
    }
  }

  @BeforeEach
  void prepare() throws IOException {
    members = ReplicasTest.freeAddresses("orders-1");
    Path file = Files.writeString(directory.resolve("authority.pem"), COMPANY.certificate());
    trustStore = BUNDLE + "truststore.certificate=" + file.toUri();
  }

  private ConfigurableApplicationContext start(Class<?> service, String id, String... properties)
      throws IOException {
    COMPANY.issue("DNS:" + id + ".example.com").writeTo(directory, id);
    return new SpringApplicationBuilder(service)
        .web(WebApplicationType.NONE)
        .properties(
            "balsa.members=" + members,
            "balsa.id=" + id,
            "balsa.data=" + directory.resolve(id),
            "balsa.tls.cluster=orders",
            "balsa.tls.bundle=company",
            BUNDLE + "keystore.certificate=" + directory.resolve(id + ".pem").toUri(),
            BUNDLE + "keystore.private-key=" + directory.resolve(id + ".key").toUri())
        .properties(properties)
        .run();
  }

  @Test
  void nodeAndClientUseTheirBundles() throws IOException {
    try (var node = start(Service.class, "orders-1", trustStore, NODES, CLIENTS);
        var client = start(Service.class, "shop", trustStore, NODES, CLIENTS)) {
      assertThat(node.getBean(Coordination.class).counter("c").add(1).join()).isEqualTo(1);
      assertThat(client.getBean(Coordination.class).counter("c").add(1).join()).isEqualTo(2);
    }
  }

  @Test
  void usesTheMapperOfTheServiceAndFollowsReloads() throws IOException {
    try (var node = start(ServiceWithMapper.class, "orders-1", trustStore)) {
      Tls tls = ConnectionSecurity.of(node.getBean(BalsaProperties.class), node);
      var next = PemSslStoreDetails.forCertificate(new Authority("next").certificate());
      node.getBean(SslBundleRegistry.class)
          .updateBundle("company", SslBundle.of(new PemSslStoreBundle(null, next)));
      X509TrustManager trust = (X509TrustManager) tls.trustManagers().get()[0];
      assertThat(trust.getAcceptedIssuers()[0].getSubjectX500Principal()).hasToString("CN=next");
    }
  }

  @Test
  void usesTheAuthorizerOfTheService() throws IOException {
    String clients = CLIENTS + ",reports.example.com";
    try (var node = start(ServiceWithAuthorizer.class, "orders-1", trustStore, NODES, clients);
        var shop = start(Service.class, "shop", trustStore, NODES, clients);
        var reports = start(Service.class, "reports", trustStore, NODES, clients)) {
      shop.getBean(Coordination.class).map("prices").put("tea", "3").join();
      var prices = reports.getBean(Coordination.class).map("prices");
      assertThatThrownBy(prices.put("tea", "0")::join)
          .hasCauseInstanceOf(NotExecutedException.class);
      assertThat(prices.localCopy().join()).containsEntry("tea", "3");
      assertThat(node.getBean(Coordination.class).map("prices").localCopy().join())
          .containsEntry("tea", "3");
    }
  }

  @Test
  void administratorsAndJoiningNodesKeepTheirRightsBesideAnAuthorizer() throws IOException {
    String ops = "balsa.tls.administrators=ops.example.com";
    try (var node = start(ServiceWithAuthorizer.class, "orders-1", trustStore, NODES, ops)) {
      Authorizer rules =
          ConnectionSecurity.of(node.getBean(BalsaProperties.class), node).authorizer();
      assertThat(rights(rules, new Principal.Client("orders", "ops.example.com")))
          .isEqualTo(EnumSet.complementOf(EnumSet.of(Action.PEER)));
      assertThat(rights(rules, new Principal.Client("orders", "reports.example.com")))
          .containsExactly(Action.CLIENT_READ);
      assertThat(rights(rules, new Principal.Node("orders", new NodeId("orders-2"))))
          .contains(Action.PEER, Action.MONITOR, Action.MEMBERSHIP);
      assertThat(rights(rules, new Principal.Node("orders", new NodeId("orders-9")))).isEmpty();
    }
  }

  private static Set<Action> rights(Authorizer rules, Principal principal) {
    Set<Action> rights = EnumSet.allOf(Action.class);
    rights.removeIf(action -> !rules.permits(principal, action, "default"));
    return rights;
  }

  @Test
  void refusesNamesThatTheMapperOfTheServiceWouldOverride() {
    for (String names : List.of(NODES, CLIENTS)) {
      assertThatThrownBy(
              () -> start(ServiceWithMapper.class, "orders-1", trustStore, names).close())
          .hasMessageContaining("IdentityMapper");
    }
  }

  @Test
  void explainsUnusableBundles() {
    assertExplained("no trust store", NODES);
    assertExplained("unknown", NODES, trustStore, "balsa.tls.bundle=unknown");
    assertExplained("not both", NODES, trustStore, "balsa.tls.key=/own.key");
    assertExplained("orders-1.example.com", trustStore);
  }

  private void assertExplained(String problem, String... properties) {
    assertThatThrownBy(() -> start(Service.class, "orders-1", properties).close())
        .hasStackTraceContaining(InvalidPropertyException.class.getName())
        .hasMessageContaining(problem);
  }
}
