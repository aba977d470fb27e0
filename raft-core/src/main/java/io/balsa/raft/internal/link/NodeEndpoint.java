package io.balsa.raft.internal.link;

import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.environment.Runner;
import io.balsa.raft.internal.protocol.PacketTransport;
import io.balsa.raft.internal.store.Identity;
import java.io.IOException;
import java.time.Duration;

/** The endpoint of a node with its own transport. Other processes see a host with one group. */
public final class NodeEndpoint implements Endpoint {
  private final PacketTransport transport;
  private final Environment environment;
  private final Duration electionTimeout;
  private HostLink host;

  public NodeEndpoint(
      PacketTransport transport, Environment environment, Duration electionTimeout) {
    this.transport = transport;
    this.environment = environment;
    this.electionTimeout = electionTimeout;
  }

  @Override
  public Link register(
      String group, Identity identity, String address, boolean hasLog, Link.Receiver receiver)
      throws IOException {
    host = new HostLink(identity.nodeId(), transport, environment, electionTimeout, null);
    Link link = host.register(group, identity, address, hasLog, null, receiver);
    host.start(group);
    return link;
  }

  @Override
  public Runner runner(Environment threads, String name, Duration period) {
    return transport.runner(threads, name, period);
  }

  @Override
  public void tick(long nanoTime) {
    host.resendIdentities(nanoTime);
  }

  @Override
  public void close() throws IOException {
    transport.close();
  }
}
