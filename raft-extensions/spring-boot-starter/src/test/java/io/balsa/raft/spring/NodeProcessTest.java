package io.balsa.raft.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.balsa.raft.model.Member;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.NetworkInterface;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeProcessTest {
  private static String listenAddress(String address) throws IOException {
    return NodeProcess.listenAddress(Member.parse("n1=" + address));
  }

  @Test
  void se07_listensOnlyOnTheGivenAddressOfThisMachine() throws IOException {
    List<String> addresses =
        NetworkInterface.networkInterfaces()
            .flatMap(NetworkInterface::inetAddresses)
            .filter(ip -> ip instanceof Inet4Address && !ip.isLoopbackAddress())
            .map(ip -> ip.getHostAddress() + ":7001")
            .toList();
    assumeFalse(addresses.isEmpty(), "this machine has no network");
    for (String address : addresses) {
      assertThat(listenAddress(address)).isEqualTo(address);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "localhost:7001, localhost:7001",
    "127.0.0.2:7001, 127.0.0.2:7001",
    "[::1]:7001, [::1]:7001",
    "[0:0:0:0:0:0:0:1]:7001, [0:0:0:0:0:0:0:1]:7001",
    "orders-0.orders:7001, 0.0.0.0:7001",
    "203.0.113.5:7001, 0.0.0.0:7001"
  })
  void se07_listensOnAllInterfacesOnlyForANameOrAForwardedAddress(String member, String expected)
      throws IOException {
    assertThat(listenAddress(member)).isEqualTo(expected);
  }
}
