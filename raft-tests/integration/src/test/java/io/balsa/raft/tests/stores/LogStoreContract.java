package io.balsa.raft.tests.stores;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.StorageException;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.core.log.RecoveredLog;
import io.balsa.raft.internal.store.Identity;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.NodeId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests each {@link LogStore}. {@link SnapshotStoreContract} tests its snapshots. */
abstract class LogStoreContract extends StoragePlace {
  @Test
  void newStoreIsEmpty() {
    assertThat(log.identity()).isEqualTo(IDENTITY);
    assertThat(log.recovered()).isEqualTo(RecoveredLog.EMPTY);
  }

  /** A node recognizes late events about a closed log by the object. */
  @Test
  void isNewObjectAfterEachOpening() throws IOException {
    LogStore first = log;
    first.close();
    log = storage.open(GROUP, IDENTITY, ENVIRONMENT);
    assertThat(log).isNotSameAs(first);
  }

  @Test
  void el01_syncedHardStateIsDurable() throws IOException {
    HardState state = new HardState(12, new NodeId("n3"));
    log.saveHardState(state);
    log.sync();
    assertThat(reopen().hardState()).isEqualTo(state);
    log.saveHardState(new HardState(13, null));
    log.sync();
    assertThat(reopen().hardState()).isEqualTo(new HardState(13, null));
  }

  @Test
  void syncedEntriesAreDurable() throws IOException {
    log.append(entries(1, 50, 1), 0);
    log.append(entries(51, 60, 4), 55);
    log.sync();
    RecoveredLog recovered = reopen();
    assertThat(recovered.lastIndex()).isEqualTo(60);
    assertThat(recovered.commitIndex()).isEqualTo(55);
    assertThat(recovered.termStarts())
        .containsExactly(new LogPosition(1, 1), new LogPosition(4, 51));
    assertThat(log.read(1, 60, ALL)).isEqualTo(concat(entries(1, 50, 1), entries(51, 60, 4)));
  }

  @Test
  void readsEntriesBeforeSync() throws IOException {
    log.append(entries(1, 3, 1), 0);
    assertThat(log.read(1, 3, ALL)).isEqualTo(entries(1, 3, 1));
  }

  @Test
  void recoveredLogIsImmutable() throws IOException {
    log.append(entries(1, 3, 1), 0);
    log.sync();
    RecoveredLog recovered = reopen();
    log.append(entries(2, 9, 2), 0);
    assertThat(log.recovered()).isEqualTo(recovered);
    assertThat(recovered.lastIndex()).isEqualTo(3);
  }

  @Test
  void keepsEntriesOfEveryTypeAndSize() throws IOException {
    List<Entry> all = new ArrayList<>();
    for (EntryType type : EntryType.values()) {
      for (int size : new int[] {0, 1, 8, 100, 70_000}) {
        all.add(new Entry(1, all.size() + 1L, type, new byte[size]));
      }
    }
    log.append(all, 0);
    log.sync();
    RecoveredLog recovered = reopen();
    assertThat(log.read(1, all.size(), ALL)).isEqualTo(all);
    assertThat(recovered.configurations())
        .isEqualTo(all.stream().filter(e -> e.type() == EntryType.CONFIGURATION).toList());
  }

  @Test
  void st10_overwritingRemovesLaterEntries() throws IOException {
    log.append(entries(1, 10, 1), 0);
    log.sync();
    log.append(entries(4, 5, 2), 0);
    assertThat(log.read(1, 5, ALL)).isEqualTo(concat(entries(1, 3, 1), entries(4, 5, 2)));
    assertThatThrownBy(() -> log.read(1, 6, ALL)).isInstanceOf(IndexOutOfBoundsException.class);
    log.sync();
    RecoveredLog recovered = reopen();
    assertThat(recovered.lastIndex()).isEqualTo(5);
    assertThat(recovered.termStarts())
        .containsExactly(new LogPosition(1, 1), new LogPosition(2, 4));
    assertThat(log.read(1, 5, ALL)).isEqualTo(concat(entries(1, 3, 1), entries(4, 5, 2)));
  }

  @Test
  void st10_overwritesFirstEntry() throws IOException {
    log.append(entries(1, 10, 1), 0);
    log.append(entries(1, 1, 2), 0);
    log.sync();
    reopen();
    assertThat(log.read(1, 1, ALL)).isEqualTo(entries(1, 1, 2));
  }

  @Test
  void st11_laterEntryOfBatchWins() throws IOException {
    log.append(concat(entries(1, 5, 1), entries(3, 4, 2), entries(4, 6, 3)), 0);
    List<Entry> expected = concat(entries(1, 2, 1), entries(3, 3, 2), entries(4, 6, 3));
    assertThat(log.read(1, 6, ALL)).isEqualTo(expected);
    log.sync();
    reopen();
    assertThat(log.read(1, 6, ALL)).isEqualTo(expected);
  }

  @Test
  void forgetsOverwrittenConfiguration() throws IOException {
    Entry first = new Entry(1, 1, EntryType.CONFIGURATION, new byte[] {1});
    Entry second = new Entry(1, 3, EntryType.CONFIGURATION, new byte[] {2});
    log.append(List.of(first, entry(2, 1), second), 0);
    log.append(entries(2, 4, 2), 0);
    log.sync();
    assertThat(reopen().configurations()).containsExactly(first);
  }

  @Test
  void refusesGapWithoutWriting() throws IOException {
    log.append(entries(1, 3, 1), 0);
    for (List<Entry> gap :
        List.of(entries(5, 6, 1), entries(0, 1, 1), concat(entries(4, 4, 1), entries(6, 6, 1)))) {
      assertThatThrownBy(() -> log.append(gap, 0)).isInstanceOf(IllegalArgumentException.class);
    }
    log.sync();
    assertThat(reopen().lastIndex()).isEqualTo(3);
  }

  @Test
  void st23_refusesToOverwriteCommittedEntry() throws IOException {
    log.append(entries(1, 5, 1), 3);
    assertThatThrownBy(() -> log.append(entries(3, 6, 2), 0))
        .isInstanceOf(IllegalArgumentException.class);
    log.sync();
    reopen();
    assertThatThrownBy(() -> log.append(entries(3, 6, 2), 0))
        .isInstanceOf(IllegalArgumentException.class);
    log.append(entries(4, 4, 2), 0);
    log.sync();
    assertThat(reopen().lastIndex()).isEqualTo(4);
  }

  @Test
  void st12_commitIndexStaysWithinLogAndNeverFalls() throws IOException {
    log.append(entries(1, 3, 1), 7);
    log.sync();
    assertThat(reopen().commitIndex()).isEqualTo(3);
    log.append(entries(4, 4, 1), 1);
    log.sync();
    assertThat(reopen().commitIndex()).isEqualTo(3);
  }

  @Test
  void readStopsAtByteLimit() throws IOException {
    log.append(entries(1, 5, 1), 0);
    long three = entries(1, 3, 1).stream().mapToLong(Entry::size).sum();
    assertThat(log.read(1, 5, three)).isEqualTo(entries(1, 3, 1));
    assertThat(log.read(1, 5, three - 1)).isEqualTo(entries(1, 2, 1));
    assertThat(log.read(4, 5, 0)).isEqualTo(entries(4, 4, 1));
    assertThat(log.read(5, 5, ALL)).isEqualTo(entries(5, 5, 1));
  }

  @Test
  void refusesReadOutsideLog() throws IOException {
    assertThatThrownBy(() -> log.read(1, 1, ALL)).isInstanceOf(IndexOutOfBoundsException.class);
    log.append(entries(1, 5, 1), 0);
    assertThatThrownBy(() -> log.read(0, 1, ALL)).isInstanceOf(IndexOutOfBoundsException.class);
    assertThatThrownBy(() -> log.read(5, 6, ALL)).isInstanceOf(IndexOutOfBoundsException.class);
    assertThatThrownBy(() -> log.read(3, 2, ALL)).isInstanceOf(IndexOutOfBoundsException.class);
  }

  @Test
  void copiesListOfEntries() throws IOException {
    List<Entry> batch = new ArrayList<>(entries(1, 3, 1));
    log.append(batch, 0);
    batch.clear();
    log.sync();
    assertThat(log.read(1, 3, ALL)).isEqualTo(entries(1, 3, 1));
  }

  @Test
  void acceptsEmptyBatch() throws IOException {
    log.append(List.of(), 0);
    log.sync();
    assertThat(reopen().lastIndex()).isZero();
  }

  @Test
  void refusesSecondOpen() throws IOException {
    assertThatThrownBy(() -> storage.open(GROUP, IDENTITY, ENVIRONMENT))
        .isInstanceOf(StorageException.class);
    log.append(entries(1, 1, 1), 0);
    log.sync();
    log.close();
    assertThat(storage.open(GROUP, IDENTITY, ENVIRONMENT).recovered().lastIndex()).isEqualTo(1);
  }

  @Test
  void closedStoreRefusesEveryCall() throws IOException {
    log.close();
    log.close();
    assertThatThrownBy(() -> log.append(entries(1, 1, 1), 0)).isInstanceOf(StorageException.class);
    assertThatThrownBy(() -> log.saveHardState(HardState.INITIAL))
        .isInstanceOf(StorageException.class);
    assertThatThrownBy(() -> log.sync()).isInstanceOf(StorageException.class);
    assertThatThrownBy(() -> log.read(1, 1, ALL)).isInstanceOf(StorageException.class);
    storage.close();
    storage.close();
  }

  @Test
  void st15_refusesStorageOfAnotherNodeOrGroup() throws IOException {
    log.close();
    Identity otherNode = new Identity(IDENTITY.clusterId(), new NodeId("n2"), new UUID(3, 3));
    assertThatThrownBy(() -> storage.open(GROUP, otherNode, ENVIRONMENT))
        .isInstanceOf(StorageException.class);
    assertThatThrownBy(() -> storage.open("other", IDENTITY, ENVIRONMENT))
        .isInstanceOf(StorageException.class);
  }

  @Test
  void keepsIncarnationAndTakesClusterFromCaller() throws IOException {
    NodeId node = IDENTITY.nodeId();
    assertThat(log.identity()).isEqualTo(IDENTITY);
    for (UUID cluster : List.of(new UUID(8, 8), IDENTITY.clusterId())) {
      log.close();
      Identity opener = new Identity(cluster, node, new UUID(3, 3));
      log = storage.open(GROUP, opener, ENVIRONMENT);
      assertThat(log.identity()).isEqualTo(new Identity(cluster, node, IDENTITY.incarnation()));
    }
  }
}
