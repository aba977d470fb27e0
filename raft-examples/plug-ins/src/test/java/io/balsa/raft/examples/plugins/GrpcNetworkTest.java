package io.balsa.raft.examples.plugins;

import io.balsa.raft.examples.demo.FreePorts;
import io.balsa.raft.spi.Network;
import io.balsa.raft.testkit.NetworkContract;
import java.io.IOException;

class GrpcNetworkTest extends NetworkContract {
  @Override
  protected Network create(String address) {
    return new GrpcNetwork(address);
  }

  /** Other tests run at the same time, and must not take the port. */
  @Override
  protected String freeAddress() throws IOException {
    return "127.0.0.1:" + FreePorts.find(1).get(0);
  }
}
