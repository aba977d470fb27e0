package io.balsa.raft.testkit;

import io.balsa.raft.NodeStatus.Problem;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.spi.Identity;
import io.balsa.raft.spi.Packet;
import io.balsa.raft.spi.Transport;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** A network in which the test plays all other nodes and the clients. */
final class PlayedNetwork implements Transport, Transport.Link {
  private final Map<String, Receiver> receivers = new ConcurrentHashMap<>();

  volatile List<Problem> problems = List.of();

  /** Returns the receiver of a group, to which the test passes packets and requests. */
  Receiver receiver(String group) {
    return receivers.get(group);
  }

  @Override
  public Link join(
      String group, Identity identity, String address, boolean hasLog, Receiver receiver) {
    receivers.put(group, receiver);
    return this;
  }

  @Override
  public void introduce(Identity identity, boolean hasLog) {}

  @Override
  public void setPeers(Collection<Member> peers) {}

  @Override
  public boolean send(NodeId to, Packet packet) {
    return true;
  }

  @Override
  public List<Problem> problems() {
    return problems;
  }

  @Override
  public void close() {}
}
