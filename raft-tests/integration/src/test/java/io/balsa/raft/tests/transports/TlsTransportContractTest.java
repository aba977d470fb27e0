package io.balsa.raft.tests.transports;

import io.balsa.raft.model.NodeId;
import io.balsa.raft.transport.netty.NettyTransport;
import io.balsa.raft.transport.netty.Tls;
import io.balsa.raft.transport.netty.certificates.Authority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** The transport behaves with TLS as without it. */
@Tag("slow")
class TlsTransportContractTest extends TransportContract<NettyTransport> {
  private static final Authority AUTHORITY = new Authority("authority");

  @TempDir Path dir;

  private Tls tls(NodeId node) throws IOException {
    AUTHORITY.issue("raft://contract/node/" + node).writeTo(dir, node.value());
    Path authorities = dir.resolve("authorities.pem");
    Files.writeString(authorities, AUTHORITY.certificate());
    return Tls.builder()
        .clusterName("contract")
        .certificateChain(dir.resolve(node + ".pem"))
        .privateKey(dir.resolve(node + ".key"))
        .trustedAuthorities(authorities)
        .build();
  }

  @Override
  NettyTransport open(NodeId node) throws IOException {
    return NettyTransport.bind("127.0.0.1:0", tls(node));
  }

  @Override
  NettyTransport openAt(NodeId node, String address) throws IOException {
    return NettyTransport.bind(address, tls(node));
  }

  @Override
  String address(NettyTransport transport) {
    return transport.address();
  }
}
