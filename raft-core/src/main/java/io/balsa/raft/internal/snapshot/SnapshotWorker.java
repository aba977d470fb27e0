package io.balsa.raft.internal.snapshot;

import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.internal.apply.Applier;
import io.balsa.raft.internal.event.LoopEvent;
import io.balsa.raft.internal.event.Mailbox;
import io.balsa.raft.internal.monitor.EventRecorder;
import io.balsa.raft.internal.monitor.Measurements;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.store.SnapshotStore;
import io.balsa.raft.internal.support.ThreadState;
import io.balsa.raft.model.SnapshotMetadata;
import io.balsa.raft.status.NodeEvent.Kind;
import java.io.BufferedOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Writes this node's snapshots and receives those of other nodes. Both take long, so they have
 * their own thread.
 *
 * <ul>
 *   <li>Tasks run one after the other, in order.
 *   <li>At most one snapshot is being received. A new task for another snapshot closes it.
 *   <li>Each task results in one event, except {@link Task.Keep} and {@link Task.Release}.
 *   <li>The worker closes the image of each task. Once it has stopped, the sender does so.
 * </ul>
 */
public final class SnapshotWorker {
  private static final int BUFFER = 1 << 16;

  /** A task for the snapshot thread. */
  public sealed interface Task {
    /** Returns the log to which the snapshots belong. */
    LogStore log();

    /** Writes a captured state, and counts its bytes. The size in {@code plan} is not known yet. */
    record Take(LogStore log, SnapshotMetadata plan, SnapshotWriter image, AtomicLong written)
        implements Task {}

    /** Begins to receive a snapshot, or resumes it. */
    record Receive(LogStore log, SnapshotMetadata snapshot) implements Task {}

    /** Writes the next chunk of the snapshot that is being received. */
    record Chunk(LogStore log, SnapshotMetadata snapshot, long offset, byte[] bytes)
        implements Task {}

    /** Keeps the snapshots that clients still read, and removes the others. */
    record Keep(LogStore log, Set<UUID> snapshots) implements Task {}

    /** Closes a captured state that is not written. */
    record Release(LogStore log, SnapshotWriter image) implements Task {}
  }

  private final ClassLoader applicationLoader;
  private final EventRecorder events;
  private final Measurements measurements;
  private final Mailbox<Task> tasks;
  private final Mailbox<LoopEvent> loop;
  private UUID receiving;
  private SnapshotStore.Receiver receiver;
  private volatile boolean stopped;

  public SnapshotWorker(
      ClassLoader applicationLoader,
      EventRecorder events,
      Measurements measurements,
      Mailbox<Task> tasks,
      Mailbox<LoopEvent> loop) {
    this.applicationLoader = applicationLoader;
    this.events = events;
    this.measurements = measurements;
    this.tasks = tasks;
    this.loop = loop;
  }

  /** Drops a capture. The event loop must not close it, because that can block. */
  public static void release(LoopEvent.Captured captured, SnapshotContext context) {
    if (!context.snapshots().put(new Task.Release(captured.log(), captured.image()))) {
      Applier.closeCapture(captured.image(), context.events());
    }
  }

  public void poll() {
    tasks.drain(this::handle);
  }

  private void handle(Task task) {
    switch (task) {
      case Task.Keep keep -> keep(keep);
      case Task.Release release -> Applier.closeCapture(release.image, events);
      case Task.Take take -> report(task, () -> take(take));
      case Task.Receive receive -> report(task, () -> receive(receive));
      case Task.Chunk chunk -> report(task, () -> receive(chunk));
    }
  }

  /** If this fails, the storage is closed, and removes the snapshots when it is opened again. */
  private void keep(Task.Keep task) {
    try {
      task.log.snapshots().keep(task.snapshots);
    } catch (IOException e) {
      events.debug(Kind.SNAPSHOT, "could not keep the snapshots for backups: " + e);
    }
  }

  private void report(Task task, Callable<LoopEvent> work) {
    LoopEvent outcome;
    try {
      outcome = work.call();
    } catch (Exception e) {
      closeReceiver();
      outcome =
          task instanceof Task.Take
              ? new LoopEvent.SnapshotFailed(task.log(), e)
              : new LoopEvent.ReceiveFailed(task.log(), e);
    }
    loop.put(outcome);
  }

  private LoopEvent take(Task.Take task) throws IOException {
    long startedAt = measurements.now();
    SnapshotMetadata snapshot = write(task);
    measurements.wroteSnapshot(startedAt);
    return new LoopEvent.SnapshotTaken(task.log, snapshot);
  }

  private LoopEvent receive(Task.Receive task) throws IOException {
    closeReceiver();
    receiver = task.log.snapshots().receive(task.snapshot);
    receiving = task.snapshot.id();
    return progress(task.log, task.snapshot);
  }

  private LoopEvent receive(Task.Chunk chunk) throws IOException {
    if (chunk.snapshot.id().equals(receiving) && chunk.offset == receiver.received()) {
      receiver.write(chunk.bytes);
    }
    return progress(chunk.log, chunk.snapshot);
  }

  /** Writes and publishes a capture. Other threads may call this only before the first poll. */
  public SnapshotMetadata write(Task.Take task) throws IOException {
    closeReceiver();
    SnapshotMetadata plan = task.plan;
    try (SnapshotStore.Writer image =
        task.log
            .snapshots()
            .create(plan.id(), plan.last(), plan.configurationIndex(), plan.configuration())) {
      OutputStream out = new BufferedOutputStream(new Stoppable(image, task.written), BUFFER);
      ThreadState thread = ThreadState.ofCurrentThread();
      try {
        Thread.currentThread().setContextClassLoader(applicationLoader);
        task.image.writeTo(out);
      } finally {
        thread.restore(); // an interrupt flag would close the file
      }
      out.flush();
      return image.publish();
    } finally {
      Applier.closeCapture(task.image, events);
    }
  }

  private LoopEvent progress(LogStore log, SnapshotMetadata snapshot) throws IOException {
    if (!snapshot.id().equals(receiving)) {
      return new LoopEvent.ReceiveFailed(
          log,
          new IOException("the download was stopped, because the node now needs another snapshot"));
    }
    long received = receiver.received();
    if (received < snapshot.bytes()) {
      return new LoopEvent.ChunkWanted(log, snapshot, received);
    }
    receiver.verify();
    closeReceiver();
    return new LoopEvent.SnapshotReceived(log, snapshot);
  }

  /**
   * Closes the file of an unfinished snapshot. Other threads may call this only after the last
   * poll.
   */
  public void closeReceiver() {
    SnapshotStore.Receiver held = receiver;
    receiver = null;
    receiving = null;
    if (held != null) {
      try {
        held.close();
      } catch (IOException e) {
        events.info(Kind.SNAPSHOT, "could not close the file of an unfinished snapshot: " + e);
      }
    }
  }

  /** Aborts a snapshot that is being written, so that the node closes soon. */
  public void stop() {
    stopped = true;
    tasks.close();
  }

  /** A stream that fails after {@link #stop}, so that a large state does not delay the end. */
  private final class Stoppable extends FilterOutputStream {
    private final AtomicLong written;

    Stoppable(OutputStream out, AtomicLong written) {
      super(out);
      this.written = written;
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      checkRunning();
      out.write(bytes, offset, length);
      written.addAndGet(length);
    }

    /** Fails, too, because a {@code PrintStream} hides the failure of a write. */
    @Override
    public void flush() throws IOException {
      checkRunning();
      out.flush();
    }

    private void checkRunning() throws IOException {
      if (stopped) {
        throw new InterruptedIOException("the node is closed");
      }
    }

    /** The state machine may close its stream. The snapshot is complete only after that. */
    @Override
    public void close() {}
  }
}
