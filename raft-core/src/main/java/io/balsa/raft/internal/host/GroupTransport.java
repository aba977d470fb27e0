package io.balsa.raft.internal.host;

import io.balsa.raft.spi.Environment;
import io.balsa.raft.spi.Identity;
import io.balsa.raft.spi.Runner;
import io.balsa.raft.spi.Transport;
import java.io.IOException;
import java.time.Duration;

/**
 * The part of the transport of a host that belongs to one group. The node of the group closes it,
 * also after a failed start.
 */
public final class GroupTransport implements Transport {
  private final HostLink host;
  private final HostEnvironment threads;
  private final Runnable onClosed;

  /** Null until the group has joined, and after it has left. */
  private Link link;

  /**
   * Creates the transport of a group.
   *
   * @param host carries the packets
   * @param threads runs the event loop
   * @param onClosed runs after the node has closed its storage
   */
  public GroupTransport(HostLink host, HostEnvironment threads, Runnable onClosed) {
    this.host = host;
    this.threads = threads;
    this.onClosed = onClosed;
  }

  @Override
  public Link join(
      String group, Identity identity, String address, boolean hasLog, Receiver receiver)
      throws IOException {
    link = host.join(group, identity, address, hasLog, receiver);
    return link;
  }

  @Override
  public Runner runner(Environment environment, String name, Duration period) {
    return threads.loop();
  }

  /** Without a link, another node of the same group may be running. */
  @Override
  public void close() {
    if (link != null) {
      onClosed.run(); // first, because then another node of the group can join
      link.close();
      link = null;
    }
  }
}
