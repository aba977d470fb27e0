package io.balsa.raft.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.model.NodeId;
import io.balsa.raft.spi.Principal;
import io.balsa.raft.transport.netty.tls.PemFile;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** SE-02: the authority of a company also certifies other services. */
class IdentityMapperTest {
  private IdentityMapper mapper =
      IdentityMapper.dnsNames(
          List.of("orders-*.example.com", "*.orders.Example.org", "subject"),
          List.of("*.apps.example.com", "ops.example.com"));

  private Principal identify(String... names) throws Exception {
    String pem = SecureNodes.AUTHORITY.issue(names).certificate();
    return mapper.identify(new PemFile("", Path.of(""), pem).certificates().get(0), "c");
  }

  private static Principal node(String id) {
    return new Principal.Node("c", new NodeId(id));
  }

  @Test
  void nodeIdIsTheFirstLabelInLowerCase() throws Exception {
    assertThat(identify("DNS:Orders-1.EXAMPLE.com")).isEqualTo(node("orders-1"));
    assertThat(identify("DNS:a.orders.example.org")).isEqualTo(node("a"));
  }

  @Test
  void clientNameIsTheWholeName() throws Exception {
    assertThat(identify("DNS:Ops.apps.example.com"))
        .isEqualTo(new Principal.Client("c", "ops.apps.example.com"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "DNS:billing.example.com",
        "DNS:*.orders.example.org",
        "DNS:orders-*.example.com",
        "DNS:*.apps.example.com",
        "DNS:orders-.example.com",
        "DNS:orders-1.evil.example.com",
        "DNS:orders-1.example.com.evil.net",
        "DNS:my-orders-1.example.com",
        "DNS:orders-1-example.com",
        "DNS:orders.example.org",
        "DNS:devops.example.com",
        "https://orders-1.example.com",
        "raft://c/node/n1"
      })
  void se02_otherNamesIdentifyNoOne(String name) throws Exception {
    assertThat(identify(name)).isNull();
  }

  @Test
  void se02_ignoresTheCommonName() throws Exception {
    assertThat(identify()).isNull();
  }

  @Test
  void se02_admitsNoClientWithoutAPattern() throws Exception {
    mapper = IdentityMapper.dnsNames(List.of("orders-*.example.com"), List.of());
    assertThat(identify("DNS:shop.example.com")).isNull();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"orders-ui.example.com", "orders-ui*.example.com", "orders-*.example.com"})
  void se02_rejectsAClientThatWouldBeANode(String client) {
    assertThatThrownBy(
            () -> IdentityMapper.dnsNames(List.of("orders-*.example.com"), List.of(client)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(client);
  }

  @Test
  void nodeMayHaveFurtherNames() throws Exception {
    assertThat(
            identify(
                "DNS:localhost",
                "DNS:orders.apps.example.com",
                "DNS:orders-1.example.com",
                "DNS:orders-1.orders.example.org"))
        .isEqualTo(node("orders-1"));
  }

  @Test
  void se02_refusesSeveralIdentities() {
    assertThatThrownBy(() -> identify("DNS:orders-1.example.com", "DNS:orders-2.example.com"))
        .isInstanceOf(CertificateException.class);
    assertThatThrownBy(() -> identify("DNS:shop.apps.example.com", "DNS:ops.example.com"))
        .isInstanceOf(CertificateException.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "*", "*.*", "a.*.com", "a*b*.com", ".com", "a|b", "a.com,b.com"})
  void rejectsInvalidPatterns(String pattern) {
    assertThatThrownBy(() -> IdentityMapper.dnsNames(List.of(pattern), List.of()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(pattern);
  }
}
