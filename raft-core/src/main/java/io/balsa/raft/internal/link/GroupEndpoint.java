package io.balsa.raft.internal.link;

import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.environment.Runner;
import io.balsa.raft.internal.store.Identity;
import java.time.Duration;
import java.util.UUID;
import java.util.function.Supplier;

/** The endpoint of a group of a host. */
public final class GroupEndpoint implements Endpoint {
  private final HostLink host;
  private final Supplier<Runner> loops;
  private final UUID invitedBy;
  private final Runnable onClosed;
  private GroupLink link;

  /**
   * Creates the endpoint.
   *
   * @param loops creates a runner for the event loop
   * @param invitedBy the only cluster whose nodes this node accepts while it has no log
   * @param onClosed runs after the node has closed its storage
   */
  public GroupEndpoint(HostLink host, Supplier<Runner> loops, UUID invitedBy, Runnable onClosed) {
    this.host = host;
    this.loops = loops;
    this.invitedBy = invitedBy;
    this.onClosed = onClosed;
  }

  @Override
  public Link register(
      String group, Identity identity, String address, boolean hasLog, Link.Receiver receiver) {
    link = host.register(group, identity, address, hasLog, invitedBy, receiver);
    return link;
  }

  @Override
  public Runner runner(Environment environment, String name, Duration period) {
    return loops.get();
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
