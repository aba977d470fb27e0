package io.balsa.raft.internal.host;

import io.balsa.raft.StateMachine;
import io.balsa.raft.internal.support.BackgroundLogger;
import io.balsa.raft.model.NodeId;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * The state machines that a host has obtained from the application's factory, and has not closed
 * yet. A group has at most one, which outlives its node while a call blocks. Thread-safe.
 */
public final class OpenStateMachines {
  private static final BackgroundLogger LOG = new BackgroundLogger(OpenStateMachines.class);

  private final NodeId host;
  private final Executor closer;
  private final Map<String, StateMachine> byGroup = new ConcurrentHashMap<>();

  /**
   * Creates an empty set.
   *
   * @param closer runs each {@code close}, and waits for it unless it blocks
   */
  public OpenStateMachines(NodeId host, Executor closer) {
    this.host = host;
    this.closer = closer;
  }

  public void add(String group, StateMachine stateMachine) {
    byGroup.put(group, stateMachine);
  }

  /** Closes the state machine of a group. Called once, after its last call has returned. */
  public void close(String group) {
    if (byGroup.get(group) instanceof AutoCloseable resource) {
      closer.execute(() -> close(group, resource));
    } else {
      byGroup.remove(group);
    }
  }

  private void close(String group, AutoCloseable resource) {
    try {
      resource.close();
    } catch (Exception e) {
      LOG.warn("{}/{}: could not close the state machine", group, host, e);
    } finally {
      byGroup.remove(group);
    }
  }

  /** Throws while the state machine of a closed node may still use the data of its group. */
  public void checkClosed(String group) throws IOException {
    if (byGroup.containsKey(group)) {
      throw new IOException(
          ("a call of the previous state machine of group %s has not returned on host %s. If a"
                  + " thread dump shows that it hangs, restart the process")
              .formatted(group, host));
    }
  }
}
