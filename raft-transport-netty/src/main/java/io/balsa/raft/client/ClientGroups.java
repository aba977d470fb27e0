package io.balsa.raft.client;

import io.balsa.raft.ClosedException;
import io.balsa.raft.internal.clientsession.RequestLimits;
import io.balsa.raft.internal.support.Deadlines;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * The groups that a client uses, and what they share. Thread-safe.
 *
 * @param addresses the addresses of some nodes
 * @param acceptsFollowers whether the client stays connected to a follower
 * @param sessionTimeout the timeout of the session that all commands share, in each group
 * @param clock the clock with the default timeout of requests
 * @param limits limits the requests of all groups together
 * @param thread the thread and the connections of all groups
 * @param groups the groups by name, in a thread-safe map
 */
record ClientGroups(
    List<String> addresses,
    boolean acceptsFollowers,
    Duration sessionTimeout,
    Deadlines clock,
    RequestLimits limits,
    ClientThread thread,
    Map<String, GroupClient> groups) {

  private static final Duration IDLE_TICK = Duration.ofMillis(250);

  ClientGroups {
    thread.repeat(() -> groups.values().forEach(GroupClient::tick), IDLE_TICK);
  }

  GroupClient group(String name) {
    return groups.computeIfAbsent(name, missing -> new GroupClient(missing, this));
  }

  /**
   * Completes all requests and stops the threads, within a few seconds. Sessions of the caller
   * expire, because their locks may still be in use.
   */
  void close() {
    thread.call(() -> groups.values().forEach(group -> group.sessions().closeImplicitInCluster()));
    ClosedException why = new ClosedException("the client is closed", null);
    thread.call(() -> groups.values().forEach(group -> group.end(why)));
    thread.close();
  }
}
