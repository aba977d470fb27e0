package io.balsa.raft.testkit.simulation;

import io.balsa.raft.CommandContext;
import io.balsa.raft.CommandRejectedException;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.UnknownCommandException;
import io.balsa.raft.internal.support.ManagedState;
import io.balsa.raft.testkit.invariant.Observation;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The state machine of one process. Reports its calls to the checks and throws injected errors. */
final class WatchedMachine<M extends StateMachine> implements StateMachine {
  /** Commands between two comparisons of the whole state. In between, only results are compared. */
  private static final long COMPARE_INTERVAL = 64;

  /** Commands between two writes of a durable state. */
  private static final long PERSIST_INTERVAL = 8;

  /** Limit of captures of the same state, in case the disk fails all the time. */
  private static final int MAX_CAPTURES = 200;

  /** Largest number of bytes read at once; an error may then occur within a restore. */
  private static final int READ_BYTES = 16;

  /** With mixed releases, a leader refuses one in this many commands. */
  private static final int UNKNOWN_INTERVAL = 16;

  /** Size of the header: index, hash, and hash of the whole state. */
  private static final int HEADER_BYTES = 20;

  private final SimulatedCluster<M> cluster;
  private final SimulatedProcess<M> process;
  private final M machine;
  private final CheckedMachine checked;
  private final boolean onDisk;
  private CompletableFuture<Long> nextChange = new CompletableFuture<>();
  private long index;
  private long hash;
  private long capturedAt;
  private int captures;
  private boolean reported;
  private boolean isInBatch;

  /** The release throws for bad commands after this index. */
  private final long throwsAfter;

  /** The index of the command that has thrown since the latest restore, or 0. */
  private long thrownAt;

  /** Whether the state has gone back, and no batch has ended since. */
  private boolean isReplaying;

  private long highestIndex;
  private int interruptions;

  /** The reports of {@link Tentative} calls. They count once the node shows their effects. */
  private final List<Runnable> unreported = new ArrayList<>();

  WatchedMachine(SimulatedCluster<M> cluster, SimulatedProcess<M> process) {
    this.cluster = cluster;
    this.process = process;
    onDisk = cluster.statesAreOnDisk();
    throwsAfter = cluster.bugs().nextRelease();
    machine = cluster.workload().stateMachine();
    checked =
        new CheckedMachine(machine, process.host().toString(), process::hasEnded, cluster::fail);
    PersistedState persistedState = onDisk ? process.host().persistedState() : null;
    if (persistedState != null) {
      resume(persistedState);
    }
  }

  /**
   * A state that survives the end of its process, like the state of a database that writes at
   * intervals.
   */
  record PersistedState(byte[] image, long index, long hash) {}

  private void resume(PersistedState persistedState) {
    try {
      checked.restore(new ByteArrayInputStream(persistedState.image));
    } catch (IOException e) {
      throw new UncheckedIOException(e); // impossible in memory
    }
    index = persistedState.index;
    highestIndex = index;
    hash = persistedState.hash;
  }

  private void persist() {
    ByteArrayOutputStream image = new ByteArrayOutputStream();
    try (SnapshotWriter writer = checked.snapshot()) {
      writer.writeTo(image);
    } catch (IOException e) {
      throw new UncheckedIOException(e); // impossible in memory
    }
    process.host().persist(new PersistedState(image.toByteArray(), index, hash));
  }

  @Override
  public long appliedIndex() {
    if (!onDisk) {
      return IN_MEMORY;
    }
    if (!reported && index > 0) {
      cluster.observe(new Observation.Restored(process.host().id(), index, hash));
    }
    reported = true;
    if (!process.hasEnded()) {
      persist();
    }
    return index;
  }

  /** Returns the index of the last applied command. */
  long index() {
    return index;
  }

  /** Returns the index of the last applied command to a query. */
  long read() {
    show("a query");
    return index;
  }

  private void show(String call) {
    checkIsWhole(call);
    reportCalls();
  }

  private void checkIsWhole(String call) {
    if (thrownAt > 0 && !process.hasEnded()) {
      failCall(call + " between the exception at index " + thrownAt + " and restore");
    }
  }

  private void reportCalls() {
    if (!process.hasEnded()) {
      unreported.forEach(Runnable::run);
    }
    unreported.clear();
  }

  long thrownAt() {
    return thrownAt;
  }

  /** Returns a condition that holds if reads have had to wait for a skip, from now on. */
  BooleanSupplier interruption() {
    int before = interruptions;
    boolean isInterrupted = thrownAt > 0 || isReplaying || isOutsider();
    return () -> isInterrupted || interruptions > before || isOutsider();
  }

  private boolean isOutsider() {
    return !onDisk && !cluster.bugs().isMember(process, index);
  }

  /** Returns the time at which the index next grows, in nanoseconds by the clock of the node. */
  CompletableFuture<Long> nextChange() {
    return nextChange;
  }

  private void advanceTo(long newIndex) {
    if (newIndex > highestIndex) {
      highestIndex = newIndex;
      nextChange.complete(process.clock().exactNanos());
      nextChange = new CompletableFuture<>();
    }
    index = newIndex;
  }

  M machine() {
    return machine;
  }

  /** Returns the state machine for the final checks, which read it outside of a query. */
  M unconfined() {
    if (machine instanceof ManagedState managed) {
      managed.confine(() -> true);
    }
    return machine;
  }

  /**
   * Returns the index of the last command and the time now, for {@link StaleReaders}. Returns null
   * unless the index exceeds that in the query. Other queries belong to the workload.
   */
  @Override
  public byte @Nullable [] query(byte[] query) {
    show("query");
    if (query.length != Long.BYTES) {
      return machine.query(query);
    }
    return index > ByteBuffer.wrap(query).getLong()
        ? ByteBuffer.allocate(2 * Long.BYTES)
            .putLong(index)
            .putLong(cluster.timeline().now())
            .array()
        : null;
  }

  @Override
  public byte @Nullable [] apply(CommandContext context, byte[] command) {
    if (process.hasEnded()) {
      return null;
    }
    checkIsWhole("apply");
    boolean isTentative = isTentative(context);
    thrownAt = context.index();
    interruptions++;
    process.throwIfDue(CallbackPoint.APPLYING);
    byte[] response;
    try {
      response = checked.apply(isTentative ? Tentative.of(context) : context, command);
      if (context.index() > throwsAfter && cluster.bugs().isBad(command)) {
        throw new IllegalStateException("simulated bug, after the state has changed");
      }
    } catch (CommandRejectedException e) {
      onReturned();
      report(
          isTentative,
          context.index(),
          () -> cluster.observe(new Observation.Rejected(process.host().id(), context.index())));
      throw e;
    }
    onReturned();
    context.changed(StaleReaders.TOPIC);
    advanceTo(context.index());
    isInBatch = true;
    hash = 31 * (31 * (31 * hash + hashOf(context)) + Arrays.hashCode(command)) + hashOf(response);
    if (context.index() % COMPARE_INTERVAL == 0) {
      hash = 31 * hash + hashOfState();
    }
    if (cluster.hidesDigest()) {
      hash = 31 * hash + machine.digest(); // the nodes cannot compare it
    }
    if (onDisk && context.index() % PERSIST_INTERVAL == 0) {
      persist();
    }
    long at = index;
    long after = hash;
    report(
        isTentative,
        at,
        () -> {
          cluster.staleReaders().applied(at);
          cluster.clients().applied(at, command);
          cluster.trace().applied(process.host().id(), at, after);
          cluster.observe(new Observation.Applied(process.host().id(), at, command, after));
        });
    return response;
  }

  private void onReturned() {
    thrownAt = 0;
    interruptions--;
  }

  private boolean isTentative(CommandContext context) {
    boolean isOutsider = !onDisk && !cluster.bugs().isMember(process, context.index());
    interruptions += isOutsider ? 1 : 0;
    return isOutsider && !(unreported.isEmpty() && cluster.bugs().wasExecuted(context.index()));
  }

  private void report(boolean isTentative, long at, Runnable report) {
    unreported.add(() -> cluster.bugs().onExecuted(at));
    unreported.add(report);
    if (!isTentative) {
      reportCalls();
    }
  }

  /**
   * With mixed releases, each process refuses other commands, so a leader can refuse the retry of a
   * command that its predecessor has appended. All processes still apply all commands, because the
   * run needs nodes that are not outdated.
   */
  @Override
  public void checkKnown(byte[] command) {
    if (process.hasEnded()) {
      return;
    }
    checked.checkKnown(command);
    int choice = Arrays.hashCode(command) + process.toString().hashCode();
    if (cluster.mixesReleases() && choice % UNKNOWN_INTERVAL == 0) {
      throw new UnknownCommandException("a command of another release");
    }
  }

  @Override
  public void sessionsEnded(CommandContext context, List<Long> sessions) {
    if (process.hasEnded()) {
      return;
    }
    checkIsWhole("sessionsEnded");
    checked.sessionsEnded(context, sessions);
    context.changed(StaleReaders.TOPIC);
    advanceTo(context.index());
    isInBatch = true;
    hash = 31 * (31 * hash + hashOf(context)) + sessions.hashCode();
    report(isTentative(context), index, () -> cluster.staleReaders().applied(context.index()));
  }

  @Override
  public void batchApplied(long lastIndex) {
    if (process.hasEnded()) {
      return;
    }
    if (lastIndex < index) { // it is greater after a rejection
      failCall("batchApplied(" + lastIndex + ") after the command with index " + index);
    }
    checkIsWhole("batchApplied");
    isInBatch = false;
    isReplaying = false;
    checked.batchApplied(lastIndex);
  }

  @Override
  public long digest() {
    checkIsWhole("digest");
    return process.hasEnded() || cluster.hidesDigest() ? NO_DIGEST : machine.digest();
  }

  /** A state machine on disk may hold an open transaction until the end of a batch. */
  private void checkBatchHasEnded(String method) {
    if (isInBatch && !process.hasEnded()) {
      failCall(method + " before batchApplied(" + index + ")");
    }
  }

  private void failCall(String call) {
    cluster.fail(new AssertionError(process.host() + " calls " + call));
  }

  private static int hashOf(CommandContext c) {
    return Objects.hash(c.index(), c.logTime(), c.session(), c.version());
  }

  /** A null result equals an empty one. */
  private static int hashOf(byte @Nullable [] response) {
    return response == null ? Arrays.hashCode(new byte[0]) : Arrays.hashCode(response);
  }

  /** Writes the values for the check after a restore in front of the state. */
  @Override
  public SnapshotWriter snapshot() {
    checkBatchHasEnded("snapshot");
    show("snapshot");
    countCaptures();
    process.throwIfDue(CallbackPoint.CAPTURING);
    byte[] header =
        ByteBuffer.allocate(HEADER_BYTES)
            .putLong(index)
            .putLong(hash)
            .putInt(hashOfState())
            .array();
    SnapshotWriter writer = checked.snapshot();
    return new SnapshotWriter() {
      @Override
      public void writeTo(OutputStream out) throws IOException {
        out.write(header);
        process.throwIfDue(CallbackPoint.WRITING);
        writer.writeTo(out);
      }

      @Override
      public void close() throws IOException {
        writer.close();
      }
    };
  }

  /** Called after an orderly end of the node. */
  void onClosed() {
    checked.checkWritersAreClosed();
  }

  private void countCaptures() {
    captures = index == capturedAt ? captures + 1 : 1;
    capturedAt = index;
    if (captures > MAX_CAPTURES) {
      cluster.fail(
          new AssertionError(
              process.host()
                  + " takes snapshots of the same state without end, at index "
                  + index));
    }
  }

  @Override
  public void restore(InputStream image) throws IOException {
    if (process.hasEnded()) {
      return;
    }
    ByteBuffer header = ByteBuffer.wrap(image.readNBytes(HEADER_BYTES));
    // With balsa.skip, an undone command causes no call. StateMachineSafety checks each step back.
    boolean mayUndo = thrownAt > 0 || !unreported.isEmpty() || header.getLong(0) < index;
    if (!mayUndo && !isReplaying) {
      checkBatchHasEnded("restore");
    }
    isReplaying = mayUndo;
    thrownAt = 0;
    isInBatch = false;
    unreported.clear();
    checked.restore(new FailingInput(image));
    process.throwIfDue(CallbackPoint.RESTORED);
    advanceTo(header.getLong());
    hash = header.getLong();
    if (onDisk) {
      persist();
    }
    if (header.getInt() != hashOfState()) {
      cluster.fail(
          new AssertionError(
              "the state machine of "
                  + process.host()
                  + " differs from its snapshot after the restore, taken at index "
                  + index
                  + ". Possible causes: the snapshot lacks a field or was written from state that"
                  + " has changed since; restore keeps old state; the workload's state contains an"
                  + " array, which has no equals"));
    }
    cluster.observe(new Observation.Restored(process.host().id(), index, hash));
  }

  /** A snapshot whose restore may fail halfway. */
  private final class FailingInput extends FilterInputStream {
    FailingInput(InputStream image) {
      super(image);
    }

    @Override
    public int read(byte[] data, int offset, int length) throws IOException {
      int count = in.read(data, offset, Math.min(length, READ_BYTES));
      process.throwIfDue(CallbackPoint.RESTORING);
      return count;
    }
  }

  private int hashOfState() {
    try {
      return Objects.hashCode(cluster.workload().state(machine));
    } catch (AssertionError e) {
      cluster.fail(e); // the node would blame the state machine
      throw e;
    }
  }
}
