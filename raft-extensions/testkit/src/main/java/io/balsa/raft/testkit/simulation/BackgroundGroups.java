package io.balsa.raft.testkit.simulation;

import static java.util.Objects.requireNonNull;

import io.balsa.raft.CommandContext;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.testkit.schedule.RunParameters;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The additional groups of a Multi-Raft seed. They share the hosts with the main group, which runs
 * the {@link Workload}. They get few requests, so they are mostly quiescent.
 *
 * <ul>
 *   <li>Each request adds a number to a set. During the faults, the groups are created, moved and
 *       deleted: see {@link GroupLifecycleDriver}.
 *   <li>A leader quiesces only when each connected follower has all entries, because a quiescent
 *       leader resends nothing.
 *   <li>A host closes each state machine once, after its last call, and before it calls {@code
 *       onDelete} or creates the group's next state machine.
 *   <li>After the faults, each group executes a request soon, and its replicas become equal.
 *   <li>A query that waits for a change that never comes ends after its timeout.
 * </ul>
 */
final class BackgroundGroups {
  /** A set of numbers, each added at most once. */
  static final class NumberSet implements StateMachine, AutoCloseable {
    private final Consumer<Set<Long>> onRestored;
    private final Consumer<AssertionError> onViolation;
    TreeSet<Long> numbers;
    boolean isClosed;

    /** Whether the configuration of its node is founding. The status would show that too late. */
    boolean isFounding;

    NumberSet(
        Set<Long> existing, Consumer<Set<Long>> onRestored, Consumer<AssertionError> onViolation) {
      this.onViolation = onViolation;
      this.onRestored = onRestored;
      numbers = new TreeSet<>(existing);
    }

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      checkOpen();
      if (isFounding) {
        onViolation.accept(new AssertionError("a group executes a command during its creation"));
      }
      numbers.add(ByteBuffer.wrap(command).getLong());
      return new byte[0];
    }

    @Override
    public SnapshotWriter snapshot() {
      checkOpen();
      TreeSet<Long> image = new TreeSet<>(numbers);
      return out -> {
        checkOpen();
        DataOutputStream data = new DataOutputStream(out);
        data.writeInt(image.size());
        for (long number : image) {
          data.writeLong(number);
        }
      };
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      checkOpen();
      DataInputStream data = new DataInputStream(snapshot);
      numbers = new TreeSet<>();
      for (int left = data.readInt(); left > 0; left--) {
        numbers.add(data.readLong());
      }
      onRestored.accept(numbers);
    }

    @Override
    public void close() {
      checkOpen();
      isClosed = true;
    }

    private void checkOpen() {
      if (isClosed) {
        onViolation.accept(new AssertionError("a host calls a state machine that it has closed"));
      }
    }
  }

  private static final long LONGEST_PAUSE = 20 * RunParameters.SECOND;

  private final SimulatedCluster<?> cluster;
  private final SplittableRandom random;
  private final Map<String, GroupLifecycleDriver> groups = new TreeMap<>();
  private boolean stopped;

  BackgroundGroups(SimulatedCluster<?> cluster, SplittableRandom random, int count) {
    this.cluster = cluster;
    this.random = random;
    for (int i = 0; i < count; i++) {
      groups.put("g" + i, new GroupLifecycleDriver(cluster, random, "g" + i));
    }
  }

  int count() {
    return groups.size();
  }

  /** Returns the state machine for a node that a host starts. */
  StateMachine newStateMachine(SimulatedHost<?> host, String group) {
    return requireNonNull(groups.get(group)).newStateMachine(host);
  }

  void onHostStarted(SimulatedHost<?> host) {
    groups.values().forEach(group -> group.onHostStarted(host));
  }

  void onDelete(SimulatedHost<?> host, String group) {
    requireNonNull(groups.get(group)).onDelete(host);
  }

  void onConfiguration(SimulatedHost<?> host, String group, Configuration configuration) {
    requireNonNull(groups.get(group)).onConfiguration(host, configuration);
  }

  /** Starts to create and change the groups, and to send requests. */
  void start() {
    for (GroupLifecycleDriver group : groups.values()) {
      repeat(group::advance, 2 * RunParameters.SECOND, () -> true);
      repeat(group::request, LONGEST_PAUSE, () -> !stopped);
      repeat(group::loseTraces, LONGEST_PAUSE / 4, () -> !cluster.parameters().faults().isEmpty());
      repeat(group::change, LONGEST_PAUSE, () -> !cluster.parameters().faults().isEmpty());
    }
  }

  private void repeat(Runnable action, long longestPause, BooleanSupplier continues) {
    cluster
        .timeline()
        .after(
            random.nextLong(longestPause),
            () -> {
              if (continues.getAsBoolean()) {
                action.run();
                repeat(action, longestPause, continues);
              }
            });
  }

  boolean canLoseDisk(SimulatedHost<?> host) {
    return groups.values().stream().allMatch(group -> group.canLoseDisk(host));
  }

  void onDiskLost(SimulatedHost<?> host) {
    groups.values().forEach(group -> group.onDiskLost(host));
  }

  /** Ends the regular requests. */
  void stop() {
    stopped = true;
    groups.values().forEach(GroupLifecycleDriver::stop);
  }

  /** Returns whether each group has executed a request since the call of {@link #stop}. */
  boolean allRespond() {
    return groups.values().stream().filter(group -> !group.responds()).toList().isEmpty();
  }

  boolean allConverged() {
    return groups.values().stream().filter(group -> !group.hasConverged()).toList().isEmpty();
  }

  /** Returns whether all groups with a leader quiesce, because there are no requests. */
  boolean allAreQuiescent() {
    return groups.values().stream().allMatch(GroupLifecycleDriver::isQuiescent);
  }

  /** Called whenever a thread of the node's process has run. */
  void checkQuiescence(RaftNode<?> node) {
    if (!node.isQuiescent()) {
      return;
    }
    NodeStatus status = node.status();
    for (NodeStatus.Follower follower : status.followers()) {
      boolean isConnected =
          status.unreachablePeers().stream().noneMatch(peer -> peer.id().equals(follower.id()));
      if (isConnected && follower.behind() > 0) {
        cluster.fail(
            new AssertionError("a leader quiesces, although a follower lacks entries: " + status));
      }
    }
  }

  @Override
  public String toString() {
    return groups.values().stream().map(Object::toString).collect(Collectors.joining());
  }
}
