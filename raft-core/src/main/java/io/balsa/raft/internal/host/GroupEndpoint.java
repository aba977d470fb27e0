package io.balsa.raft.internal.host;

import io.balsa.raft.spi.Environment;
import io.balsa.raft.spi.Identity;
import io.balsa.raft.spi.Runner;
import java.time.Duration;
import java.util.UUID;

/** The endpoint of a group of a host. */
public final class GroupEndpoint implements Endpoint {
  private final HostLink host;
  private final HostEnvironment threads;
  private final UUID invitedBy;
  private final Runnable onClosed;
  private SharedLink link;

  /**
   * Creates the endpoint.
   *
   * @param invitedBy the only cluster whose nodes this node accepts while it has no log
   * @param onClosed runs after the node has closed its storage
   */
  public GroupEndpoint(HostLink host, HostEnvironment threads, UUID invitedBy, Runnable onClosed) {
    this.host = host;
    this.threads = threads;
    this.invitedBy = invitedBy;
    this.onClosed = onClosed;
  }

  @Override
  public Link join(
      String group, Identity identity, String address, boolean hasLog, Link.Receiver receiver) {
    link = host.join(group, identity, address, hasLog, invitedBy, receiver);
    return link;
  }

  @Override
  public Runner runner(Environment environment, String name, Duration period) {
    return threads.loop();
  }

  @Override
  public void tick(long nanoTime) {} // the host has a clock for all groups

  @Override
  public void close() {
    if (link != null) {
      link.close("the node is closed");
      host.forget(link);
      link = null;
      onClosed.run();
    }
  }
}
