package io.balsa.raft.internal.link;

import io.balsa.raft.internal.protocol.Packet;
import java.util.LinkedHashMap;
import java.util.Map;

/** A process to which the transport is connected. Guarded by the {@link HostLink}. */
final class RemoteProcess {
  /** The latest identity of each group that the transport has not taken yet. */
  final Map<String, Packet.HostedGroup> unsent = new LinkedHashMap<>();

  /** Whether the process gets a packet even without an identity. */
  boolean needsPacket = true;

  /** Whether the transport has refused a packet since the latest tick. */
  boolean isCongested;

  /** Whether packets arrive. Before the first one, the other side may not be connected yet. */
  boolean isAlive;

  int silentTicks;

  /** The time at which all groups check whether the process knows their identities, or null. */
  Long dueAt;

  boolean hasWork() {
    return !isCongested && (needsPacket || !unsent.isEmpty());
  }
}
