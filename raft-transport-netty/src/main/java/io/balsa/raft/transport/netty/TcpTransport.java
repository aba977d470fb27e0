package io.balsa.raft.transport.netty;

import io.balsa.raft.internal.protocol.LinkUsage;
import io.balsa.raft.internal.protocol.ProcessId;
import io.balsa.raft.internal.support.BackgroundLogger;
import io.balsa.raft.model.HostPort;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeAddress;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.status.NodeStatus.Problem;
import io.balsa.raft.transport.netty.codec.TransportLimits;
import io.balsa.raft.transport.netty.internal.NameLookup;
import io.balsa.raft.transport.netty.internal.NettyNetwork;
import io.balsa.raft.transport.netty.internal.Reactor;
import io.balsa.raft.transport.netty.tls.Security;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.slf4j.event.Level;

/** A transport on a {@link NettyNetwork}, which adds the checks of its keys and of its port. */
final class TcpTransport extends ReactorTransport implements NettyTransport {
  private static final BackgroundLogger LOG = new BackgroundLogger(NettyTransport.class);

  final NettyNetwork network;
  private final Security security;

  /** The addresses that the members have for this node, after their check. */
  private volatile List<String> ownAddresses = List.of();

  private TcpTransport(Reactor reactor, NettyNetwork network, Security security)
      throws IOException {
    super(reactor, network, security.rules());
    this.network = network;
    this.security = security;
  }

  static TcpTransport bind(String hostPort, Tls tls) throws IOException {
    TcpTransport transport = open(hostPort, Security.tls(tls, LOG));
    LOG.info("listening on {} ({})", transport.address(), transport.network.boundAddress());
    return transport;
  }

  static TcpTransport insecure(String hostPort) throws IOException {
    TcpTransport transport = open(hostPort, Security.none());

    LOG.log(
        transport.network.isLoopback() ? Level.INFO : Level.WARN,
        "listening on {} ({}) without TLS: traffic is not encrypted and peers are not"
            + " authenticated; restrict access to trusted hosts",
        transport.address(),
        transport.network.boundAddress());
    return transport;
  }

  private static TcpTransport open(String hostPort, Security security) throws IOException {
    return open(hostPort, TransportLimits.DEFAULT, security, InetAddress::getAllByName);
  }

  static TcpTransport open(
      String hostPort, TransportLimits limits, Security security, NameLookup.Resolver resolver)
      throws IOException {
    HostPort requested = HostPort.parse(NodeAddress.parse(hostPort).address());
    Reactor reactor = new Reactor(requested.toString(), limits);
    return new TcpTransport(
        reactor, new NettyNetwork(reactor, security, resolver, requested), security);
  }

  @Override
  public String address() {
    return network.address().toString();
  }

  @Override
  public boolean isLocal(Collection<Member> members) {
    return network.isLoopback() && members.stream().allMatch(TcpTransport::hasLoopbackAddress);
  }

  /** Resolves no name, because that of a machine in a real cluster often resolves to loopback. */
  private static boolean hasLoopbackAddress(Member member) {
    String host = HostPort.parse(member.address()).host();
    InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host);
    return literal == null ? host.equalsIgnoreCase("localhost") : literal.isLoopbackAddress();
  }

  @Override
  public void start(ProcessId self, String scope, Receiver receiver) {
    security.checkOwn(self.node());
    super.start(self, scope, receiver);
  }

  @Override
  public void setPeers(Collection<Member> peers) {
    NodeId self = started().id().node();
    List<String> own =
        peers.stream().filter(m -> m.id().equals(self)).map(Member::address).toList();
    int port = network.address().port();
    for (String address : own) {
      if (HostPort.parse(address).port() != port && !ownAddresses.contains(address)) {
        LOG.warn(
            "{}: listening on port {}, but the other nodes connect to {}. Unless a proxy forwards"
                + " these connections, use the same port in the transport and in the list of members",
            started().name(),
            port,
            address);
      }
    }
    ownAddresses = own;
    super.setPeers(peers);
  }

  @Override
  public List<Problem> problems() {
    List<Problem> problems = new ArrayList<>(security.problems());
    problems.addAll(super.problems());
    return List.copyOf(problems);
  }

  @Override
  public LinkUsage usage() {
    LinkUsage usage = super.usage();
    return new LinkUsage(usage.queuedBytes(), usage.clients(), security.certificateExpiry());
  }
}
