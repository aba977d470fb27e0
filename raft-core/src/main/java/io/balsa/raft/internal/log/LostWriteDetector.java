package io.balsa.raft.internal.log;

import io.balsa.raft.StorageException;
import io.balsa.raft.core.Effects;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.core.log.RecoveredLog;
import io.balsa.raft.model.LogPosition;
import java.util.List;

/**
 * Remembers the acknowledged writes of a storage, and checks them when the storage is opened again.
 * Other nodes rely on them.
 *
 * <ul>
 *   <li>The log must contain {@code last}. During a write that replaces the end of the log, only
 *       the entries up to {@code kept} are certain.
 * </ul>
 */
final class LostWriteDetector {
  private HardState hardState;
  private LogPosition last;
  private long kept;

  LostWriteDetector(RecoveredLog log) {
    hardState = log.hardState();
    setLast(log.last());
  }

  private void setLast(LogPosition position) {
    last = position;
    kept = position.index();
  }

  /**
   * Records saves before they are written; some of them may reach the disk even if the write fails.
   */
  void beforeWrite(List<Effects.Save> saves) {
    for (Effects.Save save : saves) {
      if (save.snapshot() != null) {
        kept = Math.min(kept, save.snapshot().index() - 1);
      }
      for (Entry entry : save.entries()) {
        kept = Math.min(kept, entry.index() - 1);
      }
    }
  }

  /** Records saves that are durable. */
  void afterWrite(List<Effects.Save> saves) {
    for (Effects.Save save : saves) {
      if (save.hardState() != null) {
        hardState = save.hardState();
      }
      if (save.snapshot() != null) {
        setLast(save.snapshot().last());
      }
      if (!save.entries().isEmpty()) {
        setLast(save.entries().getLast().position());
      }
    }
  }

  /** Throws an exception unless the log contains all acknowledged writes. */
  void check(RecoveredLog log) throws StorageException {
    HardState found = log.hardState();
    boolean hasVote =
        found.term() > hardState.term()
            || hardState.votedFor() == null
            || hardState.votedFor().equals(found.votedFor());
    boolean hasLog = kept == last.index() ? log.contains(last) : log.lastIndex() >= kept;
    if (found.term() < hardState.term() || !hasVote || !hasLog) {
      throw new StorageException(
          ("the storage has lost acknowledged writes: it now has %s and a log up to %s, but before"
                  + " it had %s and a log up to %s. Mount the original directory, never an older"
                  + " copy. If it is lost and a healthy majority has the data, see \"Disk lost\" in"
                  + " docs/operate/runbooks.md")
              .formatted(found, log.last(), hardState, kept == last.index() ? last : kept));
    }
  }
}
