package io.balsa.raft.tests.transports;

import io.balsa.raft.model.NodeId;
import io.balsa.raft.transport.netty.NettyTransport;
import java.io.IOException;

class NettyTransportContractTest extends TransportContract<NettyTransport> {
  @Override
  NettyTransport open(NodeId node) throws IOException {
    return NettyTransport.insecure("127.0.0.1:0");
  }

  @Override
  NettyTransport openAt(NodeId node, String address) throws IOException {
    return NettyTransport.insecure(address);
  }

  @Override
  String address(NettyTransport transport) {
    return transport.address();
  }
}
