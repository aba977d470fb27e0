package io.balsa.raft.storage.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CorruptDataException;
import io.balsa.raft.StorageException;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.store.NodeStorage;
import io.balsa.raft.internal.store.SharedStorage;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.storage.SimulatedLog;
import io.balsa.raft.storage.TestStorage;
import io.balsa.raft.storage.internal.SharedDirectoryStorage;
import io.balsa.raft.testkit.disk.Operation;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import io.balsa.raft.testkit.internal.Await;
import io.balsa.raft.tests.support.ForwardingEnvironment;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Groups of a host that use their log at the same time, or after a failure of another group. */
class SharedLogTest {
  private final SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(1));

  private interface Action {
    void run() throws IOException;
  }

  private final TestStorage.ManualRunner background = new TestStorage.ManualRunner();

  private SharedStorage openHost() throws IOException {
    return openHost(disk);
  }

  private SharedStorage openHost(SimulatedDisk from) throws IOException {
    Environment environment = TestStorage.quiet(Environment.system(), 2000, background);
    return SharedDirectoryStorage.open(from.root().resolve("h1"), environment);
  }

  private static LogStore open(SharedStorage host, String group) throws IOException {
    return host.group(group).open(group, SimulatedLog.NODE, Environment.system());
  }

  /** Opens a group that replaces all its entries, so that no group needs the first segments. */
  private static LogStore openBusy(SharedStorage host) throws IOException {
    LogStore busy = open(host, "busy");
    for (int term = 1; term <= 2; term++) {
      busy.saveHardState(new HardState(term, null));
      for (int index = 1; index <= 40; index++) {
        busy.append(List.of(new Entry(term, index, EntryType.COMMAND, new byte[100])), 0);
      }
    }
    return busy;
  }

  /** Starts operations while this thread syncs the log. Each runs as far as it can. */
  private void duringSync(Action sync, Action... others) throws Exception {
    List<Thread> threads = Stream.of(others).map(SharedLogTest::thread).toList();
    boolean[] isFirst = {true};
    disk.beforeForce(() -> {
      if (isFirst[0]) {
        isFirst[0] = false;
        threads.forEach(SharedLogTest::startAndAwaitBlocked);
      }
    });
    sync.run();
    for (Thread thread : threads) {
      thread.join();
    }
    disk.heal();
  }

  private static Thread thread(Action action) {
    return new Thread(() -> {
      try {
        action.run();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    });
  }

  private static void startAndAwaitBlocked(Thread thread) {
    thread.start();
    Await.until(
        "the thread waits or has ended",
        () ->
            thread.getState() == Thread.State.WAITING
                || thread.getState() == Thread.State.TERMINATED);
  }

  @Test
  void el03_keepsAVoteWhileItsSegmentIsRemoved() throws Exception {
    HardState vote = new HardState(5, new NodeId("n2"));
    try (SharedStorage host = openHost()) {
      LogStore idle = open(host, "idle");
      idle.saveHardState(new HardState(5, null));
      LogStore busy = openBusy(host);
      duringSync(busy::sync, () -> idle.saveHardState(vote), () -> TestStorage.maintain(busy));
      idle.sync();
    }
    assertThat(disk.files()).noneMatch(file -> file.endsWith(WalFormat.fileName(1)));
    try (SharedStorage host = openHost()) {
      assertThat(open(host, "idle").recovered().hardState()).isEqualTo(vote);
    }
  }

  /** After a failure of its snapshots, a group opens its log again while the host's log works. */
  @Test
  void el03_recoversOnlyDurableVotes() throws IOException {
    HardState vote = new HardState(5, new NodeId("n2"));
    SharedStorage host = openHost();
    open(host, "other");
    NodeStorage storage = host.group("orders");
    LogStore log = storage.open("orders", SimulatedLog.NODE, Environment.system());
    log.saveHardState(vote);
    log.close();
    log = storage.open("orders", SimulatedLog.NODE, Environment.system());
    assertThat(log.recovered().hardState()).isEqualTo(vote);
    for (int seed = 1; seed <= 10; seed++) { // other unsynced writes survive
      SimulatedDisk crashed = disk.copy(new SplittableRandom(seed));
      crashed.cutPower();
      crashed.restorePower();
      try (SharedStorage restarted = openHost(crashed)) {
        assertThat(open(restarted, "orders").recovered().hardState()).isEqualTo(vote);
      }
    }
  }

  @Test
  void keepsAGroupDeletedWhileItsSegmentIsRemoved() throws Exception {
    try (SharedStorage host = openHost()) {
      try (NodeStorage storage = host.group("old")) {
        storage.open("old", SimulatedLog.NODE, Environment.system());
      }
      LogStore busy = openBusy(host);
      duringSync(busy::sync, () -> host.delete("old"), () -> TestStorage.maintain(busy));
      assertThat(host.groups()).containsExactly("busy");
    }
  }

  /** The manifest at the start of that segment names the first segment of the log. */
  @Test
  void opensAfterAGroupHasBegunASegmentDuringTheRemovalOfOthers() throws Exception {
    List<Entry> large = List.of(new Entry(2, 41, EntryType.COMMAND, new byte[1900]));
    try (SharedStorage host = openHost()) {
      LogStore busy = openBusy(host);
      duringSync(() -> TestStorage.maintain(busy), () -> busy.append(large, 0));
      busy.sync();
    }
    assertThat(disk.files()).noneMatch(file -> file.endsWith(WalFormat.fileName(1)));
    try (SharedStorage host = openHost()) {
      assertThat(open(host, "busy").recovered().lastIndex()).isEqualTo(41);
    }
  }

  private static void writeAndSync(LogStore log) throws IOException {
    log.saveHardState(new HardState(2, null));
    log.sync();
  }

  @Test
  void groupsThatWriteDuringASyncShareTheNextOne() throws Exception {
    try (SharedStorage host = openHost()) {
      LogStore first = open(host, "first");
      LogStore second = open(host, "second");
      LogStore third = open(host, "third");
      first.saveHardState(new HardState(1, null));
      long before = disk.forces();
      duringSync(first::sync, () -> writeAndSync(second), () -> writeAndSync(third));
      assertThat(disk.forces() - before).isEqualTo(2);
    }
  }

  /** A second fsync can succeed although the first one has lost data. */
  @Test
  void st03_aFailedSyncFailsTheGroupsThatWaitForIt() throws Exception {
    List<Throwable> problems = new ArrayList<>();
    try (SharedStorage host = openHost()) {
      LogStore first = open(host, "first");
      LogStore second = open(host, "second");
      first.saveHardState(new HardState(1, null));
      Action waiting =
          () -> {
            try {
              writeAndSync(second);
            } catch (StorageException e) {
              problems.add(e);
            }
          };
      Action failing =
          () -> {
            disk.failForce(1);
            assertThatThrownBy(first::sync).isInstanceOf(StorageException.class);
          };
      duringSync(failing, waiting);
    }
    assertThat(problems).hasSize(1);
  }

  /** Otherwise, its thread could overwrite or remove a file of the log that is opened next. */
  @Test
  void st15_closesOnlyAfterAFileForTheNextSegmentIsPrepared() throws Exception {
    CompletableFuture<Void> diskWorks = new CompletableFuture<>();
    try (SharedStorage host = openHost()) {
      LogStore one = open(host, "one");
      one.append(List.of(new Entry(0, 1, EntryType.COMMAND, new byte[1000])), 0);
      one.sync();
      Thread worker = thread(background::poll);
      disk.beforeForce(() -> {
        if (Thread.currentThread() == worker) {
          diskWorks.join();
        }
      });
      startAndAwaitBlocked(worker);
      Thread closing = thread(host::close);
      closing.start();
      Await.until(
          "the closing thread is blocked",
          () -> {
            assertThat(closing.isAlive()).isTrue();
            return closing.getState() == Thread.State.BLOCKED;
          });
      diskWorks.complete(null);
      closing.join();
      worker.join();
    }
    assertThat(disk.files()).noneMatch(file -> file.endsWith(SegmentPreallocator.SPARE));
  }

  /** Otherwise an idle node would not know that it can no longer vote. */
  @Test
  void st03_eachGroupLearnsOfAFailureOfAnother() throws IOException {
    try (SharedStorage host = openHost()) {
      LogStore failing = open(host, "failing");
      LogStore idle = open(host, "idle");
      assertThat(idle.usage().segments()).isEqualTo(1);
      failing.saveHardState(new HardState(1, null));
      disk.failForce(1);
      assertThatThrownBy(failing::sync).isInstanceOf(StorageException.class);
      assertThatThrownBy(idle::usage).isInstanceOf(StorageException.class);
    }
  }

  /** On a network file system, a look of each group would leave no time for writes. */
  @Test
  void groupsShareOneLookAtTheDisk() throws IOException {
    long[] now = {0};
    Environment environment =
        new ForwardingEnvironment(TestStorage.quiet(Environment.system(), 2000, background)) {
          @Override
          public long nanoTime() {
            return now[0];
          }
        };
    Path directory = disk.root().resolve("h1");
    try (SharedStorage host = SharedDirectoryStorage.open(directory, environment)) {
      LogStore first = open(host, "first");
      LogStore second = open(host, "second");
      long free = first.usage().freeBytes();
      for (String file : disk.files()) {
        if (file.endsWith(WalFormat.fileName(1))) {
          Files.delete(disk.root().resolve(file));
        }
      }
      assertThat(second.usage().freeBytes()).isEqualTo(free);
      now[0] += Duration.ofSeconds(1).toNanos();
      assertThatThrownBy(second::usage).hasMessageContaining("find the log");
    }
  }

  private static void storeSnapshot(SharedStorage host, String group) throws IOException {
    try (NodeStorage storage = host.group(group)) {
      LogStore log = storage.open(group, SimulatedLog.NODE, Environment.system());
      log.saveHardState(new HardState(1, null));
      SimulatedLog.append(log, 1, 1);
      SimulatedLog.publish(log, 1);
    }
  }

  /** Otherwise, a crash would leave a group without its state, and its host could not start. */
  @Test
  void keepsTheSnapshotsOfAGroupUntilItsDeletionIsDurable() throws IOException {
    try (SharedStorage host = openHost()) {
      storeSnapshot(host, "old");
      disk.intercept(operation -> {
        if (operation.kind() == Operation.Kind.FORCE) {
          throw new IOException("injected failure");
        }
      });
      assertThatThrownBy(() -> host.delete("old")).hasMessageContaining("injected failure");
      assertThat(disk.files()).anyMatch(file -> file.endsWith(".snap"));
      disk.heal();
    }
  }

  /** Operators delete groups to free space. */
  @Test
  void st04_deletesAGroupOnAFullDisk() throws IOException {
    try (SharedStorage host = openHost()) {
      storeSnapshot(host, "old");
      LogStore log = open(host, "new");
      log.saveHardState(new HardState(1, null));
      disk.limitSpace(0);
      assertThatThrownBy(() -> SimulatedLog.append(log, 1, 40)).hasMessageContaining("No space");
      log.close();
      assertThatThrownBy(() -> open(host, "new")).hasMessageContaining("No space");
      host.delete("old");
      assertThat(host.groups()).containsExactly("new");
      SimulatedLog.append(open(host, "new"), 1, 1);
    }
  }

  /** The first group that opens the log again has closed it for the others. */
  @Test
  void st03_aGroupLearnsTheCauseOfAFailureAfterOthersHaveOpenedTheLogAgain() throws IOException {
    try (SharedStorage host = openHost()) {
      LogStore failing = open(host, "failing");
      LogStore late = open(host, "late");
      failing.saveHardState(new HardState(1, null));
      disk.failForce(1);
      assertThatThrownBy(failing::sync).isInstanceOf(StorageException.class);
      failing.close();
      open(host, "failing");
      assertThatThrownBy(late::usage).hasMessageContaining("an earlier write failed");
    }
  }

  /** Its snapshots are emptied first, and the log opens without them. */
  @Test
  void st04_deletesTheOnlyGroupOnAFullDisk() throws IOException {
    try (SharedStorage host = openHost()) {
      LogStore log = open(host, "only");
      log.saveHardState(new HardState(1, null));
      SimulatedLog.append(log, 1, 20);
      SimulatedLog.publish(log, 20);
      log.compact(20);
      TestStorage.maintain(log);
      disk.limitSpace(0);
      assertThatThrownBy(() -> SimulatedLog.append(log, 21, 60)).hasMessageContaining("No space");
      log.close();
      host.delete("only");
      assertThat(host.groups()).isEmpty();
    }
  }

  /** Even a complete log lacks the data from which the group was created. */
  @Test
  void st04_aHalfDeletedGroupDoesNotOpenWithoutItsSnapshot() throws IOException {
    try (SharedStorage host = openHost()) {
      LogStore log = open(host, "old");
      log.saveHardState(new HardState(1, null));
      SimulatedLog.append(log, 1, 2);
      SimulatedLog.publish(log, 2);
      disk.limitSpace(0);
      assertThatThrownBy(() -> SimulatedLog.append(log, 3, 60)).hasMessageContaining("No space");
      log.close();
      disk.failForce(1);
      assertThatThrownBy(() -> host.delete("old")).isInstanceOf(StorageException.class);
    }
    disk.heal();
    try (SharedStorage host = openHost()) {
      assertThatThrownBy(() -> open(host, "old")).isInstanceOf(CorruptDataException.class);
      host.delete("old");
      assertThat(host.groups()).isEmpty();
    }
  }

  /** Otherwise, a host with many groups would read its log all the time while the disk is full. */
  @Test
  void oneGroupTriesToOpenTheLogAgainForAll() throws IOException {
    try (SharedStorage host = openHost();
        NodeStorage one = host.group("one");
        NodeStorage other = host.group("other")) {
      LogStore first = one.open("one", SimulatedLog.NODE, Environment.system());
      LogStore second = other.open("other", SimulatedLog.NODE, Environment.system());
      first.saveHardState(new HardState(1, null));
      disk.failForce(1);
      assertThatThrownBy(first::sync).isInstanceOf(StorageException.class);
      first.close();
      second.close();
      disk.limitSpace(0);
      List<Operation> operations = new ArrayList<>();
      disk.intercept(operations::add);
      for (int round = 1; round <= 3; round++) {
        operations.clear();
        assertThatThrownBy(() -> one.open("one", SimulatedLog.NODE, Environment.system()))
            .hasMessageContaining("No space left");
        assertThat(operations).isNotEmpty();
        operations.clear();
        assertThatThrownBy(() -> other.open("other", SimulatedLog.NODE, Environment.system()))
            .hasMessageContaining("No space left");
        assertThat(operations).isEmpty();
      }
      disk.heal();
      one.open("one", SimulatedLog.NODE, Environment.system());
      other.open("other", SimulatedLog.NODE, Environment.system());
    }
  }

  /** Otherwise two processes could write to one log. */
  @Test
  void st15_isLockedWhileOpenAfterAFailureToRemoveADeletedGroup() throws IOException {
    try (SharedStorage host = openHost()) {
      storeSnapshot(host, "old");
      open(host, "new");
      TestStorage.deleteOnlyInLog(host, "old");
    }
    try (SharedStorage host = openHost()) {
      disk.intercept(operation -> {
        if (operation.kind() == Operation.Kind.DELETE && operation.path().endsWith(".snap")) {
          throw new IOException("injected failure");
        }
      });
      assertThatThrownBy(() -> open(host, "new")).hasMessageContaining("injected failure");
      disk.heal();
      open(host, "newer");
      try (SharedStorage other = openHost()) {
        assertThatThrownBy(() -> open(other, "new")).hasMessageContaining("already open");
      }
      assertThat(disk.files()).noneMatch(file -> file.endsWith(".snap"));
    }
  }
}
