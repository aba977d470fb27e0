package io.balsa.raft.internal.apply;

import io.balsa.raft.RaftException;
import io.balsa.raft.internal.event.LoopEvent;
import io.balsa.raft.internal.event.Mailbox;
import io.balsa.raft.internal.request.ReadRequest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Runs queries between two commands. A query waits until its index is applied; one that waits for a
 * change runs again after the entries that change its topic. Confined to the apply thread, except
 * for the public and volatile fields.
 */
@NullMarked
public final class QueryRunner {
  /** Queries that run after an index has been applied. */
  private record Read(long index, Queue<ReadRequest<?>> requests) {}

  private final Applier applier;
  private final Mailbox<LoopEvent> loop;
  private final List<Read> reads = new ArrayList<>();

  /** The barriers that wait for the end of the batch. */
  private final List<ReadRequest<?>> barriers = new ArrayList<>();

  public final WaitingQueries waiting = new WaitingQueries();

  /** The query that runs now. */
  public volatile @Nullable ReadRequest<?> running;

  /** Whether other threads read the state, and would see it go back. */
  volatile boolean hasServedBarrier;

  QueryRunner(Applier applier, Mailbox<LoopEvent> loop) {
    this.applier = applier;
    this.loop = loop;
  }

  void add(long index, Queue<ReadRequest<?>> requests) {
    reads.add(new Read(index, requests));
  }

  void repeat(List<ReadRequest.When<?>> queries) {
    if (!queries.isEmpty()) {
      add(0, new ArrayDeque<>(queries));
    }
  }

  /** Runs the queries whose index has been applied, and those whose topic has changed. */
  void runDue() {
    boolean refuses = applier.phase().refusesRequests();
    if (refuses) {
      repeat(waiting.takeAll());
    } else if (!applier.rollbacks.showsState()) {
      return;
    }
    reads.removeIf(read -> {
      boolean isDue = refuses || read.index <= applier.appliedIndex();
      while (isDue && !read.requests.isEmpty()) {
        runOrDefer(read.requests.remove());
      }
      return isDue;
    });
  }

  void runBarriers() {
    if (applier.phase().refusesRequests() || applier.rollbacks.showsState()) {
      barriers.forEach(this::run);
      barriers.clear();
    }
  }

  /** Other threads see the commands of a batch only when its transaction is committed. */
  private void runOrDefer(ReadRequest<?> request) {
    if (request instanceof ReadRequest.Barrier && applier.isInBatch()) {
      barriers.add(request);
    } else {
      run(request);
    }
  }

  private void run(ReadRequest<?> request) {
    RaftException refusal = applier.refusalOfReads();
    if (refusal != null) {
      request.failed(refusal);
      return;
    } else if (request instanceof ReadRequest.Barrier) {
      hasServedBarrier = true;
    }
    applier.userCode.begin("query", applier.appliedIndex());
    running = request;
    boolean isComplete;
    try {
      isComplete = request.execute(applier.appliedIndex());
    } finally {
      running = null;
      applier.userCode.end();
    }
    if (!isComplete && !request.needsQuorum && request instanceof ReadRequest.When<?> when) {
      waiting.add(when);
    } else if (!isComplete) {
      loop.put(request);
    }
  }
}
