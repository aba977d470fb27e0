package io.balsa.raft.tests.support;

import io.balsa.raft.Transport;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.internal.protocol.PacketTransport;
import io.balsa.raft.internal.protocol.ProcessId;
import io.balsa.raft.model.Member;
import java.io.IOException;
import java.util.Collection;

/** Forwards all calls to another transport; tests override some. */
public class ForwardingTransport implements PacketTransport {
  private final PacketTransport real;
  private volatile Receiver receiver;

  public ForwardingTransport(Transport real) {
    this.real = PacketTransport.of(real);
  }

  /** Returns the receiver of the process, to which the test can pass packets and events. */
  public Receiver receiver() {
    return receiver;
  }

  @Override
  public void start(ProcessId self, String scope, Receiver process) throws IOException {
    receiver = process;
    real.start(self, scope, process);
  }

  @Override
  public boolean isLocal(Collection<Member> members) {
    return real.isLocal(members);
  }

  @Override
  public void setPeers(Collection<Member> peers) {
    real.setPeers(peers);
  }

  @Override
  public boolean send(ProcessId to, long channel, Packet packet) {
    return real.send(to, channel, packet);
  }

  @Override
  public void close() throws IOException {
    real.close();
  }
}
