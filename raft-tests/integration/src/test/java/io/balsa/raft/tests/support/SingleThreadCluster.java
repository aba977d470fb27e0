package io.balsa.raft.tests.support;

import io.balsa.raft.RaftNode;
import io.balsa.raft.StateMachine;
import io.balsa.raft.core.RaftObserver;
import io.balsa.raft.model.Role;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.storage.TestStorage;
import io.balsa.raft.testkit.MemoryNetwork;
import io.balsa.raft.testkit.invariant.InvariantViolation;
import io.balsa.raft.testkit.invariant.SafeChanges;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/** Nodes that take turns on the thread of the test, in simulated time. */
public final class SingleThreadCluster implements AutoCloseable {
  public static final List<String> THREE = List.of("n1", "n2", "n3");
  private static final long SEGMENT_BYTES = 1 << 20;

  public final MemoryNetwork network = new MemoryNetwork();
  private final SingleThreadEnvironment scheduler = new SingleThreadEnvironment();
  private List<String> founders;
  private final Map<String, Path> directories = new HashMap<>();
  private final Map<String, RaftNode<?>> nodes = new TreeMap<>();
  private InvariantViolation violation;

  /** Otherwise, two snapshots of a state in memory compact the log, however short it is. */
  public boolean retainsLogByDefault;

  /** Checks each configuration. A node would only log the error, so the test gets it later. */
  private final class CheckedEnvironment extends ForwardingEnvironment {
    CheckedEnvironment() {
      super(scheduler);
    }

    @Override
    public RaftObserver observer(String group) {
      RaftObserver check = new SafeChanges();
      return (decision, view) -> {
        try {
          check.decided(decision, view);
        } catch (InvariantViolation e) {
          violation = e;
        }
      };
    }
  }

  public SingleThreadCluster(List<String> founders) {
    this.founders = founders;
  }

  /** Sets the member list of the nodes that start from now on. */
  public void list(List<String> members) {
    founders = members;
  }

  public static String member(String id) {
    return id + "=" + id + ":1";
  }

  public <M extends StateMachine> RaftNode<M> start(String id, M machine) {
    return start(id, machine, builder -> builder);
  }

  /** Starts or restarts a node. A node that is no founder joins. */
  public <M extends StateMachine> RaftNode<M> start(
      String id, M machine, UnaryOperator<RaftNode.Builder<M>> options) {
    stop(id);
    RaftNode.Builder<M> builder = RaftNode.builder(id, machine);
    if (founders.contains(id)) {
      builder.members(founders.stream().map(SingleThreadCluster::member).toList());
    } else {
      builder.joinExistingCluster(id + ":1");
    }
    if (!retainsLogByDefault && machine.appliedIndex() == StateMachine.IN_MEMORY) {
      builder.retainedLog(0);
    }
    Path directory = directories.computeIfAbsent(id, none -> TestStorage.newDisk());
    try {
      builder.storage(TestStorage.open(directory.resolve(id), SEGMENT_BYTES));
      builder.transport(network.transport()).environment(new CheckedEnvironment());
      RaftNode<M> node = options.apply(builder).start();
      nodes.put(id, node);
      return node;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public void stop(String id) {
    if (nodes.containsKey(id)) {
      nodes.remove(id).close();
    }
  }

  public void loseDirectory(String id) {
    stop(id);
    directories.remove(id);
  }

  @SuppressWarnings("unchecked")
  public <M extends StateMachine> RaftNode<M> node(String id) {
    return (RaftNode<M>) nodes.get(id);
  }

  public NodeStatus.Health health(String id) {
    return nodes.get(id).status().health();
  }

  public List<NodeStatus.State> states() {
    return nodes.keySet().stream().map(id -> health(id).state()).toList();
  }

  public String leader() {
    runUntil(() -> !leaders().isEmpty());
    return leaders().get(0);
  }

  private List<String> leaders() {
    return nodes.keySet().stream().filter(id -> node(id).status().role() == Role.LEADER).toList();
  }

  public void makeLeader(String id) {
    result(node(id).ready());
    if (!leader().equals(id)) {
      result(node(id).transferLeadership(id));
    }
    runUntil(() -> leader().equals(id));
    result(node(id).read(machine -> 0));
  }

  /** Returns the result of a request, or throws its failure. */
  public <T> T result(CompletableFuture<T> request) {
    runUntil(request::isDone);
    try {
      return request.join();
    } catch (CompletionException e) {
      throw (RuntimeException) e.getCause();
    }
  }

  public void runUntil(BooleanSupplier condition) {
    scheduler.runUntil(() -> violation != null || condition.getAsBoolean());
    if (violation != null) {
      throw violation;
    }
  }

  /** Runs for so long that the nodes have compared all commands, or have given up. */
  public void settle() {
    runFor(Duration.ofSeconds(8));
  }

  public void runFor(Duration time) {
    long end = scheduler.nanoTime() + time.toNanos();
    runUntil(() -> scheduler.nanoTime() >= end);
  }

  /** Lets time pass in which no node works. */
  public void pause(Duration time) {
    scheduler.pause(time);
  }

  /** Lets the nodes work without letting time pass. */
  public void runUntilIdle() {
    scheduler.runUntilIdle();
  }

  public Path directory(String id) {
    return directories.get(id).resolve(id);
  }

  @Override
  public void close() {
    List.copyOf(nodes.keySet()).forEach(this::stop);
  }
}
