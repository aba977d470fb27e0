package io.balsa.raft.transport.netty.internal;

import io.balsa.raft.status.NodeStatus.Problem;
import io.balsa.raft.transport.netty.codec.TransportLimits;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * The thread of a transport or client, with its limits and conditions. The state of a connection
 * needs no locks, because only this thread changes it.
 */
public final class Reactor extends TransportThread {
  static final RandomGenerator RANDOM = () -> ThreadLocalRandom.current().nextLong();

  final RecentProblems problems = new RecentProblems(System::nanoTime);

  /** The size of all send queues together, beyond their reserved parts, in bytes. */
  final AtomicLong queuedBytes = new AtomicLong();

  private final String name;
  private final TransportLimits limits;

  public Reactor(String name, TransportLimits limits) {
    super(name);
    this.name = name;
    this.limits = limits;
  }

  public String name() {
    return name;
  }

  public TransportLimits limits() {
    return limits;
  }

  public List<Problem> problems() {
    return problems.current();
  }

  /** Runs a task after a future that completes on this thread, and would swallow its errors. */
  <T> void after(CompletableFuture<T> future, Consumer<T> task) {
    future.thenAccept(result -> run(() -> task.accept(result)));
  }
}
