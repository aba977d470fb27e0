package io.balsa.raft.internal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.event.Mailbox;
import io.balsa.raft.internal.fakes.IdleRunner;
import io.balsa.raft.internal.fakes.NoStore;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class BackupSnapshotsTest {
  /** The error message for clients names this time. */
  private static final long MINUTE = 60_000_000_000L;

  private static final UUID FIRST = new UUID(0, 1);
  private static final UUID SECOND = new UUID(0, 2);

  private final Mailbox<SnapshotWorker.Task> worker = new Mailbox<>(new IdleRunner());
  private final BackupSnapshots backups = new BackupSnapshots(new NoStore(), worker);
  private Set<UUID> kept = Set.of();

  /** Returns the snapshots that the store was told to keep. */
  private Set<UUID> kept() {
    worker.take().forEach(task -> kept = ((SnapshotWorker.Task.Keep) task).snapshots());
    return kept;
  }

  @Test
  void keepsSnapshotWhileClientReadsIt() {
    backups.taken(FIRST, 0);
    long almost = MINUTE - 1;
    for (int i = 1; i <= 10; i++) {
      backups.tick(i * almost);
      assertThat(kept()).containsExactly(FIRST);
      backups.read(FIRST, i * almost);
    }
  }

  @Test
  void repeatedSnapshotsFillNoDiskAndInterruptNoBackup() {
    backups.taken(FIRST, 0);
    for (int i = 2; i < 100; i++) {
      backups.read(FIRST, i);
      UUID next = new UUID(0, i);
      backups.taken(next, i);
      assertThat(kept()).containsExactlyInAnyOrder(FIRST, next);
    }
  }

  @Test
  void releasesSnapshotOfClientThatHasDisappeared() {
    backups.taken(FIRST, 0);
    backups.taken(SECOND, 10);
    assertThat(kept()).containsExactlyInAnyOrder(FIRST, SECOND);
    backups.tick(MINUTE);
    assertThat(kept()).containsExactly(SECOND);
    backups.read(FIRST, MINUTE);
    backups.tick(MINUTE + 10);
    assertThat(kept()).isEmpty();
  }
}
