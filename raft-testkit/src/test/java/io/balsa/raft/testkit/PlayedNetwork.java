package io.balsa.raft.testkit;

import io.balsa.raft.NodeStatus.Problem;
import io.balsa.raft.model.Member;
import io.balsa.raft.spi.Packet;
import io.balsa.raft.spi.ProcessId;
import io.balsa.raft.spi.Transport;
import java.util.Collection;
import java.util.List;

/** A network in which the test plays all other nodes and the clients. */
final class PlayedNetwork implements Transport {
  /** The receiver of the process, to which the test passes packets and requests. */
  volatile Receiver receiver;

  volatile List<Problem> problems = List.of();

  @Override
  public void start(ProcessId self, String scope, Receiver process) {
    receiver = process;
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
