package io.balsa.raft.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Member lists as people type and save them. */
class MemberListTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "n1=a:1,n2=b:2",
        "n1=a:1, n2=b:2,",
        "n1=a:1;n2=b:2",
        " n1 = a:1\tn2 = b:2 ",
        "\uFEFFn1=a:1\r\nn2=b:2\r\n",
        "\"n1=a:1,\u00a0n2=b:2\""
      })
  void readsEachUnambiguousSpelling(String list) {
    assertThat(Member.parseAll(List.of(list, "n3=c:3\n"))).hasToString("[n1=a:1, n2=b:2, n3=c:3]");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"$(POD_IP)", "${HOST}", "$HOST", "%HOST%", "<host>", "{{host}}", "@host@"})
  void refusesAPlaceholder(String host) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Member.parse("n1=" + host + ":7001"))
        .withMessageContainingAll(host, "placeholder");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"orders_n1_1", "Orders-0.orders.svc.", "[::ffff:10.0.0.1]", "[fe80::1%eth0.5]"})
  void acceptsUnusualHosts(String host) {
    assertThat(Member.parse("n1=" + host + ":7001").address()).isEqualTo(host + ":7001");
  }

  @Test
  void neverDropsAMember() {
    assertThatIllegalArgumentException().isThrownBy(() -> Member.parse("n1=a:1,n2=b:2"));
    assertThatIllegalArgumentException().isThrownBy(() -> Member.parseAll(List.of("n1=a:1 b:2")));
    assertThatIllegalArgumentException().isThrownBy(() -> Member.parseAll(List.of("n1= n2=b:2")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"$(POD_IP):7001", "a,b;c:7001", "\"a:7001"})
  void storedConfigurationKeepsAnyAddress(String address) {
    Configuration stored = Configuration.of(List.of(new Member(new NodeId("n1"), address)));
    assertThat(Configuration.fromBytes(stored.toBytes())).isEqualTo(stored);
  }
}
