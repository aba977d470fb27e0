package io.balsa.raft.internal.apply;

import io.balsa.raft.EntryHash;
import io.balsa.raft.internal.protocol.Packet.UndoneCommand;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * The commands that the cluster has recently undone. As leader, the node refuses equal ones,
 * because each retry would pause the cluster again. The apply thread adds and checks commands, and
 * the event loop lets them expire.
 *
 * <p>A command such as "take the next job" may throw in only one state. So the first refusal is
 * short, and it doubles only as long as no equal command succeeds. No refusal ends while the
 * members could not undo the command again, because a retry would then halt them. A command is
 * forgotten {@link #MAX_NANOS} after its refusal.
 */
@NullMarked
public final class UndoneCommands {
  private static final long FIRST_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long MAX_NANOS = TimeUnit.SECONDS.toNanos(160);

  /** Outlasts the time between two restarts of a rollout, when the releases differ. */
  private static final long AFTER_RESTART_NANOS = TimeUnit.SECONDS.toNanos(40);

  private static final int MAX_COMMANDS = 1024;

  private static final class Refusal {
    long nanos;
    long elapsed;

    boolean isActive() {
      return elapsed < nanos;
    }
  }

  private final SequencedMap<Long, Refusal> byHash = new LinkedHashMap<>();
  private volatile boolean isEmpty = true;

  // Confined to the apply thread.
  private long thrownIndex;
  private long thrownHash;

  /** Returns the value by which equal commands are recognized, also in messages. */
  private static long hash(byte[] command) {
    return new EntryHash().add(command).toLong();
  }

  /** Returns whether no command is remembered. Takes no lock. */
  public boolean isEmpty() {
    return isEmpty;
  }

  /** A command has thrown. The fault may be this node's alone, so it does not count yet. */
  void onThrown(long index, byte[] command) {
    thrownIndex = index;
    thrownHash = hash(command);
  }

  /** The members have agreed to undo the command at an index. */
  synchronized void onSkip(long index) {
    if (index == thrownIndex) {
      Refusal before = byHash.get(thrownHash);
      add(thrownHash, before == null ? FIRST_NANOS : Math.min(2 * before.nanos, MAX_NANOS));
    }
  }

  /** Learns of a command that the leader refuses, which a restart has made this node forget. */
  public synchronized void adopt(UndoneCommand command) {
    if (!byHash.containsKey(command.hash())) {
      add(command.hash(), AFTER_RESTART_NANOS);
    }
  }

  private void add(long hash, long nanos) {
    Refusal refusal = new Refusal();
    refusal.nanos = nanos;
    byHash.putLast(hash, refusal);
    if (byHash.size() > MAX_COMMANDS) {
      byHash.pollFirstEntry();
    }
    isEmpty = false;
  }

  /** The state machine has executed or rejected a command. */
  void onOutcome(byte[] command) {
    if (!isEmpty) {
      long hash = hash(command);
      synchronized (this) {
        byHash.remove(hash);
        isEmpty = byHash.isEmpty();
      }
    }
  }

  boolean refuses(byte[] command) {
    long hash = hash(command);
    synchronized (this) {
      Refusal refusal = byHash.get(hash);
      return refusal != null && refusal.isActive();
    }
  }

  /** Returns the commands that are refused now. */
  public synchronized List<UndoneCommand> refused() {
    return byHash.entrySet().stream()
        .filter(entry -> entry.getValue().isActive())
        .map(entry -> new UndoneCommand(entry.getKey()))
        .toList();
  }

  /** Lets time pass in which the members could undo a command. */
  public synchronized void elapse(long nanos) {
    byHash.values().forEach(refusal -> refusal.elapsed += nanos);
    byHash.values().removeIf(refusal -> refusal.elapsed >= refusal.nanos + MAX_NANOS);
    isEmpty = byHash.isEmpty();
  }

  /** Begins all refusals again, also those that are over. */
  public synchronized void onMemberDown() {
    for (Refusal refusal : byHash.values()) {
      refusal.nanos = Math.max(refusal.nanos, AFTER_RESTART_NANOS);
      refusal.elapsed = 0;
    }
  }
}
