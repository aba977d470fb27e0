package io.balsa.raft.storage.internal;

import io.balsa.raft.StorageException;
import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.core.log.RecoveredLog;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.protocol.Succession;
import io.balsa.raft.internal.store.Identity;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.store.NodeStorage;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.SnapshotMetadata;
import io.balsa.raft.storage.file.NewerFormatException;
import io.balsa.raft.storage.snapshot.FileSnapshots;
import io.balsa.raft.storage.snapshot.SnapshotReader;
import io.balsa.raft.storage.wal.AbstractLogStore;
import io.balsa.raft.storage.wal.DataDirectory;
import io.balsa.raft.storage.wal.GroupIndex;
import io.balsa.raft.storage.wal.GroupLogState;
import io.balsa.raft.storage.wal.GroupTable;
import io.balsa.raft.storage.wal.LogReader;
import io.balsa.raft.storage.wal.Owner;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * One group in the data directory of a stopped node; see {@link Inspection}. The types of {@link
 * io.balsa.raft.core.log}, which show its entries, are unstable.
 */
public final class InspectedGroup {
  private final DataDirectory directory;
  private final Owner owner;
  private final GroupTable logs;
  private final GroupLogState log;
  private @Nullable FileSnapshots snapshots;
  private RecoveredLog recovered;
  private @Nullable Configuration configuration;
  private @Nullable StorageException problem;

  /** Receives the entries of a log in order. */
  @FunctionalInterface
  public interface EntryVisitor {
    /**
     * Receives an entry.
     *
     * @param entry the entry
     * @param segment the number of the segment that has the entry
     * @param offset the offset in this segment at or after which the entry begins
     */
    void visit(Entry entry, long segment, long offset);
  }

  InspectedGroup(DataDirectory directory, Owner owner, GroupTable logs, GroupLogState log) {
    this.directory = directory;
    this.owner = owner;
    this.logs = logs;
    this.log = log;
    this.recovered = log.toRecoveredLog(null);
  }

  /** Compares the log with the latest snapshot, and verifies that snapshot. */
  void verify() throws IOException {
    try {
      snapshots = new FileSnapshots(directory.snapshots(log.number()), log.name(), Instant::now);
      logs.check(directory, log, snapshot());
      recovered = log.toRecoveredLog(snapshot());
      if (snapshot() != null) {
        configuration = snapshot().configuration();
        try (SnapshotReader content = snapshots.open(snapshot())) {
          content.verify();
        }
      }
      readConfiguration();
    } catch (NewerFormatException e) {
      throw e;
    } catch (StorageException e) {
      if (problem == null) {
        problem = e;
      }
    }
  }

  private void readConfiguration() {
    List<Entry> configurations = recovered.configurations();
    if (!configurations.isEmpty()) {
      byte[] latest = configurations.getLast().data();
      configuration = Configuration.fromBytes(latest);
    }
  }

  /**
   * Returns the name of the group.
   *
   * @return the name
   */
  public String name() {
    return log.name();
  }

  /**
   * Returns the owner of the directory.
   *
   * @return the id of the node
   */
  public NodeId node() {
    return owner.node();
  }

  /**
   * Returns the random id of the group's data on this node.
   *
   * @return the incarnation
   */
  public UUID incarnation() {
    return log.incarnation();
  }

  private Identity identity() {
    return new Identity(
        configuration == null ? null : configuration.clusterId(), owner.node(), log.incarnation());
  }

  /**
   * Returns why the group cannot be opened.
   *
   * @return the problem, null if there is none
   */
  public @Nullable StorageException problem() {
    return problem;
  }

  /**
   * Returns the file that marks the state of a state machine on disk as wrong, with the reason.
   *
   * @return the file, null if the state has not diverged
   */
  public @Nullable Path divergence() {
    Path marker = directory.group(log.number()).resolve(AbstractLogStore.DIVERGED);
    return Files.exists(marker) ? marker : null;
  }

  /**
   * Returns the latest snapshot.
   *
   * @return the snapshot, null if there is none or its header is corrupt
   */
  public @Nullable SnapshotMetadata snapshot() {
    return snapshots == null ? null : snapshots.latest();
  }

  /**
   * Returns the latest configuration.
   *
   * @return the configuration, committed or not; null if it is unknown
   */
  public @Nullable Configuration configuration() {
    return configuration;
  }

  /**
   * Returns the log, the term and the vote as the next start of the node finds them.
   *
   * @return the log. After a corruption, the node can have later entries and a later vote
   */
  public RecoveredLog log() {
    return recovered;
  }

  /**
   * Passes the entries in a range of indexes to a visitor, as far as they exist.
   *
   * @param from the first index
   * @param to the last index
   * @param visitor receives the entries
   * @throws IOException if the file system fails
   */
  public void visit(long from, long to, EntryVisitor visitor) throws IOException {
    long next = Math.max(from, recovered.start().index() + 1);
    long last = Math.min(to, recovered.lastIndex());
    try (LogReader reader = new LogReader(directory.wal(), owner)) {
      while (next <= last && log.index().find(next) != null) {
        GroupIndex.Run run = log.index().find(next);
        for (Entry entry : reader.read(log.number(), run, next)) {
          if (entry.index() <= last) {
            visitor.visit(entry, run.segment(), run.offset());
          }
        }
        next = run.last() + 1;
      }
    }
  }

  /**
   * Returns the id of a new cluster that the clients of this group follow.
   *
   * @param unique a random id
   * @return the id
   */
  public UUID successor(UUID unique) {
    return Succession.clusterId(identity().clusterId(), unique);
  }

  /**
   * Returns the configuration of a new cluster whose only member is this node.
   *
   * @param address the address of this node
   * @param cluster the id of the new cluster
   * @return the configuration
   */
  public Configuration alone(String address, UUID cluster) {
    Member only = new Member(owner.node(), address, log.incarnation());
    return Configurations.withClusterId(Configuration.of(List.of(only)), cluster);
  }

  /**
   * Makes this node the only member of a new cluster, after a majority of the voters is permanently
   * lost. The log gets two entries of a new term: the configuration, and a no-op with a report. The
   * node keeps all entries of its log. Close the {@link Inspection} before. After a crash, inspect
   * the directory again, and repeat the call.
   *
   * @param address the address of this node
   * @param cluster the id of the new cluster
   * @param report a description for the log, for example of the reason
   * @throws StorageException if the directory is open, or has changed since it was inspected
   * @throws IOException if the file system fails
   */
  public void replaceMembers(String address, UUID cluster, String report) throws IOException {
    replaceMembers(address, cluster, report, Environment.system());
  }

  /** Does the same in another environment. */
  public void replaceMembers(String address, UUID cluster, String report, Environment environment)
      throws IOException {
    long term = Math.max(recovered.hardState().term(), recovered.last().term()) + 1;
    HardState next = new HardState(term, null);
    long index = recovered.lastIndex();
    byte[] text = report.getBytes(StandardCharsets.UTF_8);
    List<Entry> entries =
        List.of(
            new Entry(term, index + 1, EntryType.CONFIGURATION, alone(address, cluster).toBytes()),
            new Entry(term, index + 2, EntryType.NO_OP, text));
    try (SharedDirectoryStorage host =
            new SharedDirectoryStorage(directory, null, environment, false);
        NodeStorage storage = host.group(name())) {
      LogStore store = storage.open(name(), identity(), environment);
      checkUnchanged(store);
      store.saveHardState(next);
      store.append(entries, recovered.commitIndex());
      store.sync();
    }
  }

  private void checkUnchanged(LogStore store) throws StorageException {
    RecoveredLog found = store.recovered();
    if (!store.identity().incarnation().equals(log.incarnation())
        || !found.last().equals(recovered.last())
        || !found.hardState().equals(recovered.hardState())) {
      throw new StorageException(
          directory.path()
              + " has changed since it was read. This command changed nothing. Make sure that the"
              + " node is stopped, then run the command again");
    }
  }
}
