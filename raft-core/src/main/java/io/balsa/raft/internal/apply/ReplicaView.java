package io.balsa.raft.internal.apply;

import io.balsa.raft.internal.protocol.Packet.Checkpoint;
import io.balsa.raft.internal.support.LogFormat;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/**
 * What other threads may know of a replica while the apply thread changes it. Each method is
 * thread-safe and runs no code of the application. Two calls can see different entries.
 */
@NullMarked
public interface ReplicaView {
  /** Returns the index that the state machine had applied when this process started. */
  long appliedIndexAtStartup();

  /** Returns whether the state machine keeps its state on disk, so that it needs no image. */
  boolean isOnDisk();

  /** Returns whether the state contains a command. */
  boolean hasCommands();

  /**
   * Returns the index of the last entry for which {@code apply} or {@code sessionsEnded} was
   * called, even if the command was rejected.
   */
  long lastCallIndex();

  /** Returns the values of this replica at its latest checkpoint. */
  Checkpoint latestCheckpoint();

  /** Returns the active version of the state machine. */
  int version();

  /** Returns true if an operator has prevented the activation of later versions. */
  boolean isVersionHeld();

  /** Returns the active {@link LogFormat}. */
  int format();

  /** Returns the log time of the last applied entry, in milliseconds. */
  long logTime();

  /** Returns the log time for which the first timer has been due. */
  Duration timerDelay();

  /**
   * Returns the log time at which a timer entry is due, in milliseconds. An idle leader also writes
   * such entries earlier, because the next leader continues from the last one. While a timer or
   * session waits, the first intervals of a leader grow from one second. So they end although each
   * leader fails soon.
   *
   * @param ledSince the log time at which the leader began
   */
  long nextTimer(long ledSince);

  /** Returns the number of open sessions, which may be slightly old. */
  int sessionCount();

  /** Returns the owner that gets no more sessions, in a sentence, or an empty text. */
  String sessionProblem();
}
