package io.balsa.raft.transport.netty.internal;

import io.balsa.raft.spi.BackgroundLogger;
import io.balsa.raft.transport.netty.Authorizer;
import io.balsa.raft.transport.netty.Principal;
import io.balsa.raft.transport.netty.codec.Hello;
import io.balsa.raft.transport.netty.codec.Lane;
import io.balsa.raft.transport.netty.codec.Refusal;
import io.balsa.raft.transport.netty.codec.Welcome;
import io.balsa.raft.transport.netty.codec.Wire;
import io.balsa.raft.transport.netty.tls.Security;
import io.netty.channel.Channel;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Holds the groups of a transport, and decides which nodes and clients may connect to a group. */
public final class GroupRegistry {
  /**
   * The decision on an inbound connection.
   *
   * @param welcome the reply
   * @param connection the handler of the open connection, or null after a refusal
   */
  record Decision(Welcome welcome, AcceptedConnection connection) {
    static Decision refuse(Welcome refusal) {
      return new Decision(refusal, null);
    }

    static Decision refuse(Refusal refusal, String reason) {
      return refuse(Welcome.refused(refusal, reason));
    }
  }

  private final Map<String, GroupLink> links = new ConcurrentHashMap<>();

  /** Why a node has left its group, by the name of the group, until the node is closed. */
  private final Map<String, String> absences = new ConcurrentHashMap<>();

  private final Reactor reactor;
  private final BackgroundLogger rateLimitedLog;
  private final ClientAdmission clients;

  /**
   * Creates a registry without groups.
   *
   * @param rateLimitedLog logs problems with inbound connections
   */
  public GroupRegistry(Reactor reactor, BackgroundLogger rateLimitedLog) {
    this.reactor = reactor;
    this.rateLimitedLog = rateLimitedLog;
    this.clients = new ClientAdmission(reactor);
  }

  BackgroundLogger rateLimitedLog() {
    return rateLimitedLog;
  }

  public boolean add(GroupLink link) {
    absences.remove(link.group());
    return links.putIfAbsent(link.group(), link) == null;
  }

  /**
   * Removes the group of a node.
   *
   * @param reason why the node has failed, for those who connect; null if it was closed
   */
  void remove(GroupLink link, String reason) {
    absences.compute(link.group(), (group, former) -> reason);
    links.remove(link.group(), link);
  }

  public List<GroupLink> all() {
    return List.copyOf(links.values());
  }

  /**
   * Decides on an inbound connection. Called on the loop's thread, where the future also completes.
   * Only a permitted principal learns whether the group exists.
   */
  CompletableFuture<Decision> decide(Hello hello, Principal principal, Channel channel) {
    Decision refusal = refusal(hello, principal);
    if (refusal != null) {
      return CompletableFuture.completedFuture(refusal);
    }
    Authorizations authorizations = reactor.authorizations();
    CompletableFuture<Boolean> permission =
        hello.isOfClient()
            ? authorizations.permitsClient(principal, hello.group())
            : authorizations.permits(principal, Authorizer.Action.PEER, hello.group());
    return permission.thenApply(
        permitted -> permitted ? admit(hello, principal, channel) : deny(hello, principal));
  }

  private Decision refusal(Hello hello, Principal principal) {
    Security security = reactor.security();
    if (!hello.isOfClient() && (hello.role() != Hello.PEER || hello.lane() == Lane.UNKNOWN)) {
      return Decision.refuse(
          Refusal.ROLE, "this node does not support the role or the lane of this connection");
    } else if (hello.versionMismatch() != null) {
      return Decision.refuse(Refusal.VERSION, hello.versionMismatch());
    }
    String mismatch =
        hello.isOfClient()
            ? security.clientMismatch(principal)
            : security.nodeMismatch(principal, hello.node());
    return mismatch == null ? null : Decision.refuse(Refusal.CERTIFICATE, mismatch);
  }

  private static Decision deny(Hello hello, Principal principal) {
    return Decision.refuse(
        Refusal.NOT_PERMITTED,
        hello.isOfClient()
            ? Authorizations.clientRefusal(principal, hello.group())
            : principal + " may not be a peer in group " + hello.group());
  }

  private Decision absent(String group) {
    return Decision.refuse(
        Refusal.UNKNOWN_GROUP,
        absences.getOrDefault(
            group,
            "this node is not in group " + Wire.printable(group) + ", or still opens its storage"));
  }

  private Decision admit(Hello hello, Principal principal, Channel channel) {
    GroupLink link = links.get(hello.group());
    if (link == null) {
      return absent(hello.group());
    } else if (hello.isOfClient()) {
      return clients.admit(hello, principal, channel, link);
    }
    Welcome refused = link.admission().check(hello, channel.remoteAddress());
    if (refused != null) {
      return Decision.refuse(refused);
    }
    return new Decision(
        Welcome.accepted(hello.commonVersion(), link.identity()),
        new InboundConnection(channel, hello, link, reactor));
  }
}
