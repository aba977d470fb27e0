package io.balsa.raft.internal.store;

import io.balsa.raft.CorruptDataException;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.SnapshotMetadata;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The durable snapshots of one group on one node, part of a {@link LogStore}.
 *
 * <ul>
 *   <li>After a crash, a snapshot exists completely or not at all.
 *   <li>The latest snapshot remains until a later one is durable.
 * </ul>
 *
 * <p>Only one thread at a time calls {@link #create} and {@link #receive} and uses the returned
 * objects. The thread that writes the log calls {@link #activate}. Any thread may call the other
 * methods of the snapshot store while the store is open. If an operation on a snapshot fails, the
 * log remains usable, except after a failure of {@link #activate}.
 */
public interface SnapshotStore {

  /**
   * Returns the latest complete and durable snapshot.
   *
   * @return the snapshot, or null if there is none
   */
  @Nullable SnapshotMetadata latest();

  /**
   * Begins a snapshot of this node's state machine. The writer of the previous snapshot was closed
   * before.
   *
   * @param id the id of the snapshot
   * @param last the last applied position
   * @param configurationIndex the index of the configuration
   * @param configuration the configuration at {@code last}
   * @return the writer for the data of the state machine
   * @throws IOException if the file system fails
   */
  Writer create(UUID id, LogPosition last, long configurationIndex, Configuration configuration)
      throws IOException;

  /**
   * Begins to receive a snapshot of another node, or resumes an earlier transfer, also after a
   * restart. The call removes the received parts of all other snapshots.
   *
   * @param snapshot the snapshot that the sender announced
   * @return the receiver for the chunks
   * @throws IOException if the file system fails
   */
  Receiver receive(SnapshotMetadata snapshot) throws IOException;

  /**
   * Makes a received and {@linkplain Receiver#verify() verified} snapshot the latest one, durably.
   * The call has no effect if the snapshot is already the latest one.
   *
   * @param snapshot the snapshot
   * @throws IllegalArgumentException if the snapshot was not verified since the store was opened,
   *     or if the latest snapshot covers a later index
   * @throws IOException if the file system fails; the log store accepts no further calls in this
   *     case
   */
  void activate(SnapshotMetadata snapshot) throws IOException;

  /**
   * Opens the data of the latest snapshot. The returned stream verifies the checksums while it is
   * read.
   *
   * @param snapshot the snapshot
   * @return the image that the state machine wrote, or null if the snapshot is no longer the
   *     latest. The {@code read} methods of the stream throw {@link CorruptDataException} if the
   *     image is corrupt
   * @throws CorruptDataException if the snapshot is corrupt
   * @throws IOException if the file system fails
   */
  @Nullable InputStream open(SnapshotMetadata snapshot) throws IOException;

  /**
   * Reads a chunk of a snapshot for another node, which passes the chunk to {@link Receiver#write}.
   *
   * @param id the id of the snapshot
   * @param offset the offset of the chunk, from 0 to the size of the snapshot
   * @param maxBytes the maximum size of the chunk
   * @return the bytes, empty at the end of the snapshot; null if the snapshot is neither the latest
   *     nor {@linkplain #keep kept}
   * @throws CorruptDataException if the bytes are missing
   * @throws IOException if the file system fails
   */
  byte @Nullable [] read(UUID id, long offset, int maxBytes) throws IOException;

  /**
   * Keeps snapshots readable for {@link #read} after a later snapshot has replaced them. Removes
   * each replaced snapshot whose id is not in the given set. Ids of snapshots that were removed
   * already are ignored. After a restart, the store has only the latest snapshot.
   *
   * @param ids the ids of the snapshots that are still read
   * @throws IOException if the store is closed
   */
  void keep(Set<UUID> ids) throws IOException;

  /**
   * A snapshot that is being written. A call of {@code close} without {@link #publish} removes the
   * snapshot.
   */
  abstract class Writer extends OutputStream {

    /** Creates the writer; called by subclasses. */
    protected Writer() {}

    /**
     * Makes the snapshot durable and the latest one.
     *
     * @return the snapshot
     * @throws IOException if the file system fails, or if the store already has a later snapshot;
     *     the written snapshot is removed in this case
     */
    public abstract SnapshotMetadata publish() throws IOException;
  }

  /** A snapshot that is being received. A call of {@code close} keeps the received chunks. */
  interface Receiver extends Closeable {

    /**
     * Returns the number of received bytes.
     *
     * @return the offset of the next chunk
     */
    long received();

    /**
     * Writes the next chunk.
     *
     * @param bytes the bytes at offset {@link #received()}
     * @throws IOException if the file system fails, or if the snapshot is longer than announced
     */
    void write(byte[] bytes) throws IOException;

    /**
     * Verifies the length and the checksums of the snapshot and makes the snapshot durable. The
     * call removes a corrupt snapshot, which the node must then receive again.
     *
     * @throws CorruptDataException if the snapshot is corrupt
     * @throws IOException if the file system fails
     */
    void verify() throws IOException;
  }
}
