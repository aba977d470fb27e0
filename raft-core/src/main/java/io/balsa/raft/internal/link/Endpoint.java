package io.balsa.raft.internal.link;

import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.environment.Runner;
import io.balsa.raft.internal.protocol.PacketTransport;
import io.balsa.raft.internal.store.Identity;
import java.io.IOException;
import java.time.Duration;

/** The access of one node to the network: its own transport, or a share in that of its host. */
public interface Endpoint extends AutoCloseable {
  /**
   * Registers the node for the packets of its group. This does not make it a member.
   *
   * @param address the address of this node among the members, or null if it is not known
   * @param hasLog whether the node has the log of a cluster, or is about to write its own. A node
   *     without a log accepts any cluster, whose entries would then mix with its own
   * @param receiver gets events, possibly before this method returns
   */
  Link register(
      String group, Identity identity, String address, boolean hasLog, Link.Receiver receiver)
      throws IOException;

  /** Creates the runner for the event loop; see {@link PacketTransport#runner}. */
  Runner runner(Environment environment, String name, Duration period);

  /** Called at each tick of the event loop. */
  void tick(long nanoTime);

  /** Called after the node has closed its storage, also after a failed start. */
  @Override
  void close() throws IOException;
}
