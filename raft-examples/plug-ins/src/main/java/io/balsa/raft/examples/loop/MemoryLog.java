package io.balsa.raft.examples.loop;

import io.balsa.raft.core.Effects;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.core.log.RecoveredLog;
import io.balsa.raft.model.LogPosition;
import java.util.ArrayList;
import java.util.List;

/** The data that must survive a crash of an {@link OwnLoop}. A real log keeps it on a disk. */
class MemoryLog {
  private final List<Entry> entries = new ArrayList<>();
  private HardState hardState = HardState.INITIAL;

  /** Returns once the save is durable. The hard state must become durable before the entries. */
  void write(Effects.Save save) {
    if (save.hardState() != null) {
      hardState = save.hardState();
    }
    for (Entry entry : save.entries()) {
      entries.subList((int) entry.index() - 1, entries.size()).clear(); // of an earlier leader
      entries.add(entry);
    }
  }

  Entry get(long index) {
    return entries.get((int) index - 1);
  }

  /** Returns a copy of the entries from {@code first} to {@code last}, both inclusive. */
  List<Entry> range(long first, long last) {
    return List.copyOf(entries.subList((int) first - 1, (int) last));
  }

  /** Returns the outline of the log. The node learns the commit index again from a leader. */
  RecoveredLog recover() {
    List<LogPosition> termStarts = new ArrayList<>();
    long term = 0;
    for (Entry entry : entries) {
      if (entry.term() > term) {
        term = entry.term();
        termStarts.add(entry.position());
      }
    }
    return new RecoveredLog(hardState, LogPosition.ZERO, termStarts, entries.size(), List.of(), 0);
  }
}
