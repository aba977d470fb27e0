package io.balsa.raft.tests.support;

import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.internal.protocol.PacketTransport;
import io.balsa.raft.internal.protocol.ProcessId;
import io.balsa.raft.model.Member;
import io.balsa.raft.status.NodeStatus.Problem;
import java.util.Collection;
import java.util.List;

/** A network in which the test plays all other nodes and the clients. */
public final class PlayedNetwork implements PacketTransport {
  /** The receiver of the process, to which the test passes packets and requests. */
  public volatile Receiver receiver;

  public volatile List<Problem> problems = List.of();

  @Override
  public void start(ProcessId self, String scope, Receiver process) {
    receiver = process;
  }

  @Override
  public boolean isLocal(Collection<Member> members) {
    return true;
  }

  @Override
  public void setPeers(Collection<Member> peers) {}

  @Override
  public boolean send(ProcessId to, long channel, Packet packet) {
    return true;
  }

  @Override
  public List<Problem> problems() {
    return problems;
  }

  @Override
  public void close() {}
}
