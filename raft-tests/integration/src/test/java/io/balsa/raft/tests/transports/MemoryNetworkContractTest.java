package io.balsa.raft.tests.transports;

import io.balsa.raft.Transport;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.testkit.MemoryNetwork;
import java.util.ArrayList;
import java.util.List;

class MemoryNetworkContractTest extends TransportContract<Transport> {
  private final MemoryNetwork network = new MemoryNetwork();
  private final List<Transport> transports = new ArrayList<>();

  @Override
  Transport open(NodeId node) {
    transports.add(network.transport());
    return transports.get(transports.size() - 1);
  }

  @Override
  Transport openAt(NodeId node, String address) {
    return open(node);
  }

  @Override
  String address(Transport transport) {
    return "memory:" + (1 + transports.indexOf(transport));
  }

  @Override
  boolean hasThreads() {
    return false;
  }
}
