package io.balsa.raft.coordination;

import io.balsa.raft.NodeStatus;
import io.balsa.raft.RaftNode;
import io.balsa.raft.testkit.simulation.Workload;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * Processes change a map, and copy it, in a simulation.
 *
 * <ul>
 *   <li>The results are linearizable. The state of the model is the value of a key. Values are
 *       unique.
 *   <li>The copies of all processes become equal to the map.
 *   <li>An entry with the lifetime of a process exists as long as the process.
 * </ul>
 */
public final class MapWorkload
    implements Workload<CoordinationState, String, MapWorkload.Request, String> {
  private static final String MAP = "m";
  private static final String PROCESSES = "processes";
  private static final String ABSENT = "absent";

  enum Action {
    GET,
    PUT,
    PUT_IF_ABSENT,
    REPLACE,
    REMOVE
  }

  /** A request of one process. */
  public record Request(Action action, String key, String value) {}

  private Map<RaftNode<CoordinationState>, Process> processes = new LinkedHashMap<>();

  /** The map as one process sees it. */
  private final class Process {
    private final String name = "process" + processes.size();
    private final RaftNode<CoordinationState> node;
    private final SimulatedAccess access;
    private final ClusterMap map;
    private final CompletableFuture<Map<String, String>> copy;
    private boolean isRegistered;

    /** Whether the process runs at the end of the faults. */
    private boolean survivesFaults;

    Process(RaftNode<CoordinationState> node) {
      this.node = node;
      access = new SimulatedAccess(node);
      Coordination coordination = access.open();
      map = coordination.map(MAP);
      copy = map.localCopy();
      coordination
          .map(PROCESSES)
          .put(name, "", Lifetime.ofProcess())
          .thenRun(() -> isRegistered = true);
    }

    /** Returns whether the process still runs. An outdated node restarts after the faults. */
    private boolean runs() {
      return survivesFaults && node.status().health().state() != NodeStatus.State.CLOSED;
    }

    /** Returns whether the process and the cluster know the same. */
    boolean isUpToDate(CoordinationState state) {
      boolean isMember = state.maps().entries(PROCESSES).get(name) != null;
      return runs()
          ? (isMember || !isRegistered) && copy.getNow(Map.of()).equals(copyOf(state))
          : !isMember;
    }
  }

  private static Map<String, String> copyOf(CoordinationState state) {
    Map<String, String> copy = new TreeMap<>();
    state.maps().entries(MAP).forEach(entry -> copy.put(entry.getKey(), entry.getValue().value()));
    return copy;
  }

  private void runDelayedTasks() {
    processes.values().forEach(process -> process.access.runDelayedTasks());
  }

  @Override
  public CoordinationState stateMachine() {
    return new CoordinationState();
  }

  @Override
  public Request next(RandomGenerator random) {
    Action[] actions = Action.values();
    return new Request(
        actions[random.nextInt(actions.length)],
        "key" + random.nextInt(16),
        "v" + random.nextLong());
  }

  @Override
  public CompletableFuture<String> execute(RaftNode<CoordinationState> node, Request request) {
    runDelayedTasks();
    ClusterMap map = processes.computeIfAbsent(node, Process::new).map;
    String key = request.key;
    return switch (request.action) {
      case GET -> map.get(key).thenApply(MapWorkload::value);
      case PUT -> map.put(key, request.value).thenApply(version -> "done");
      case PUT_IF_ABSENT ->
          map.putIfAbsent(key, request.value).thenApply(version -> String.valueOf(version != null));
      case REPLACE -> replace(map, request);
      case REMOVE -> map.remove(key).thenApply(done -> "done");
    };
  }

  /** Returns the replaced value. Tries again if the entry has changed meanwhile. */
  private static CompletableFuture<String> replace(ClusterMap map, Request request) {
    return map.get(request.key)
        .thenCompose(
            old ->
                old == null
                    ? CompletableFuture.completedFuture(ABSENT)
                    : map.replace(request.key, request.value, old.version())
                        .thenCompose(
                            version ->
                                version != null
                                    ? CompletableFuture.completedFuture("replaced " + old.value())
                                    : replace(map, request)));
  }

  private static String value(MapEntry entry) {
    return entry == null ? ABSENT : entry.value();
  }

  @Override
  public void end(RaftNode<CoordinationState> node) {
    processes.computeIfAbsent(node, Process::new).survivesFaults = true;
  }

  @Override
  public boolean isAtRest(CoordinationState state) {
    runDelayedTasks();
    return processes.values().stream().allMatch(process -> process.isUpToDate(state));
  }

  @Override
  public Object state(CoordinationState state) {
    return CoordinationStateTest.content(state);
  }

  /** Called at the end of each seed. */
  @Override
  public String initial() {
    processes = new LinkedHashMap<>();
    return ABSENT;
  }

  @Override
  public Step<String, String> step(String state, Request request) {
    return switch (request.action) {
      case GET -> new Step<>(state, state);
      case PUT -> new Step<>(request.value, "done");
      case PUT_IF_ABSENT ->
          state.equals(ABSENT) ? new Step<>(request.value, "true") : new Step<>(state, "false");
      case REPLACE ->
          state.equals(ABSENT)
              ? new Step<>(state, ABSENT)
              : new Step<>(request.value, "replaced " + state);
      case REMOVE -> new Step<>(ABSENT, "done");
    };
  }

  @Override
  public boolean isReadOnly(Request request) {
    return request.action == Action.GET;
  }

  @Override
  public Object key(Request request) {
    return request.key;
  }
}
