package io.balsa.raft.transport.netty.internal;

import io.balsa.raft.internal.protocol.PacketTransport;
import io.balsa.raft.internal.protocol.ProcessId;
import java.util.function.Consumer;

/** The node or host that has started a transport, with its peers and clients. */
public final class LocalProcess {
  final TransportContext context;
  private final ProcessId id;
  final String scope;
  private final PacketTransport.Receiver receiver;
  final Authorizations authorizations;
  private final Peers peers;
  final ClientAdmission clients;
  private boolean isStopped;

  /** See {@link PacketTransport#start}. */
  public LocalProcess(
      TransportContext context, ProcessId id, String scope, PacketTransport.Receiver receiver) {
    this.context = context;
    this.id = id;
    this.scope = scope;
    this.receiver = receiver;
    authorizations =
        new Authorizations(
            context.reactor(), context.rules(), context.reactor().limits().authorizerTimeout());
    clients = new ClientAdmission(context.reactor());
    peers = new Peers(this);
  }

  public ProcessId id() {
    return id;
  }

  /** Returns the beginning of each log line. */
  public String name() {
    return scope + "/" + id.node();
  }

  public Peers peers() {
    return peers;
  }

  public int clientCount() {
    return clients.count();
  }

  /** Calls the receiver. Returns false after its exception, which ends no connection. */
  boolean tell(Consumer<PacketTransport.Receiver> call) {
    try {
      if (!isStopped) {
        call.accept(receiver);
      }
      return true;
    } catch (RuntimeException e) {
      context.log().error("internal error of {}, please report", name(), e);
      return false;
    }
  }

  /** Gives the receiver its last event, and closes the outbound connections. Idempotent. */
  public void stop(String reason) {
    if (!isStopped) {
      receiver.stopped(reason);
    }
    isStopped = true;
    peers.close();
  }
}
