package io.balsa.raft.coordination;

import io.balsa.raft.RaftNode;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.testkit.simulation.Workload;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * Processes change a map, and copy it, in a simulation.
 *
 * <ul>
 *   <li>The results are linearizable. The state of the model is the value of a key. Values are
 *       unique.
 *   <li>Copies, listeners and listings see only states that the map had. Each write changes a key
 *       and its twin in one update, so both are always equal. The version of a key never falls.
 *   <li>The copies of all processes become equal to the map.
 *   <li>An entry with the lifetime of a process exists as long as the process.
 *   <li>All this also holds while a process has a lock, so that its writes change their session.
 * </ul>
 */
public final class MapWorkload
    implements Workload<CoordinationState, String, MapWorkload.Request, String> {
  private static final String MAP = "m";
  private static final String PROCESSES = "processes";
  private static final String ABSENT = "absent";
  private static final String TWIN = "twin of ";

  enum Action {
    GET,
    LIST,
    PUT,
    PUT_IF_ABSENT,
    REPLACE,
    REMOVE
  }

  /** A request of one process. */
  public record Request(Action action, String key, String value) {}

  private Map<RaftNode<CoordinationState>, Process> processes = new LinkedHashMap<>();

  /** A violation in a callback, which cannot throw it to the simulation. */
  private String failure;

  /** The map as one process sees it. */
  private final class Process {
    private final String name = "process" + processes.size();
    private final RaftNode<CoordinationState> node;
    private final SimulatedAccess access;
    private final ClusterMap map;
    private final CompletableFuture<Map<String, String>> copy;
    private final Map<String, String> watched = new TreeMap<>();
    private final Map<String, Long> versions = new TreeMap<>();
    private final ClusterLock lock;

    /** A request may need a delayed task, and none runs once the workload has settled. */
    private final List<CompletableFuture<String>> requests = new ArrayList<>();

    private CompletableFuture<Grant> grant;
    private boolean isRegistered;

    /** Whether the process runs at the end of the faults. */
    private boolean survivesFaults;

    Process(RaftNode<CoordinationState> node) {
      this.node = node;
      access = new SimulatedAccess(node);
      Coordination coordination = access.open();
      map = coordination.map(MAP);
      lock = coordination.lock(name);
      copy = map.localCopy();
      map.watch(this::onChanges);
      coordination
          .map(PROCESSES)
          .put(name, "", Lifetime.ofProcess())
          .thenRun(() -> isRegistered = true);
    }

    private void takeOrReleaseLock() {
      if (grant == null) {
        grant = lock.acquireAsync();
      } else {
        grant.cancel(false);
        grant.thenAccept(Grant::closeInBackground);
        grant = null;
      }
    }

    private void onChanges(Map<String, MapEntry> changes) {
      changes.forEach((key, entry) -> {
        watched.compute(key, (k, old) -> entry == null ? null : entry.value());
        Long before = entry == null ? null : versions.put(key, entry.version());
        if (before != null && before >= entry.version()) {
          failure = "%s got %s=%s after version %d".formatted(name, key, entry, before);
        }
      });
      checkTwins("the listener of " + name, watched);
    }

    /** After the faults, an outdated node still restarts, and a node can still find corruption. */
    private boolean runs() {
      NodeStatus.State state = node.status().health().state();
      return survivesFaults && state != NodeStatus.State.CLOSED && state != NodeStatus.State.FAILED;
    }

    /** Returns whether the process and the cluster know the same. */
    boolean isUpToDate(CoordinationState state) {
      boolean isMember = state.maps().entries(PROCESSES).get(name) != null;
      return runs()
          ? (isMember || !isRegistered)
              && requests.stream().allMatch(CompletableFuture::isDone)
              && copy.getNow(Map.of()).equals(copyOf(state))
              && watched.equals(copyOf(state))
          : !isMember;
    }
  }

  private static Map<String, String> copyOf(CoordinationState state) {
    Map<String, String> copy = new TreeMap<>();
    state.maps().entries(MAP).forEach(entry -> copy.put(entry.getKey(), entry.getValue().value()));
    return copy;
  }

  private void checkTwins(String reader, Map<String, ?> seen) {
    for (String name : seen.keySet()) {
      String key = name.replace(TWIN, "");
      if (!Objects.equals(seen.get(key), seen.get(TWIN + key))) {
        failure = "%s saw a part of an update of %s: %s".formatted(reader, key, seen);
      }
    }
  }

  private void runDelayedTasks() {
    for (Process process : processes.values()) {
      process.access.runDelayedTasks();
      if (!process.copy.isCompletedExceptionally()) {
        checkTwins("the copy of " + process.name, process.copy.getNow(Map.of()));
      }
    }
    if (failure != null) {
      throw new AssertionError(failure);
    }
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
    Process process = processes.computeIfAbsent(node, Process::new);
    CompletableFuture<String> response = send(process, request);
    process.requests.add(response);
    return response;
  }

  private CompletableFuture<String> send(Process process, Request request) {
    if (request.action == Action.LIST) {
      process.takeOrReleaseLock();
    }
    ClusterMap map = process.map;
    String key = request.key;
    return switch (request.action) {
      case GET -> map.get(key).thenApply(MapWorkload::value);
      case LIST ->
          map.entries()
              .thenApply(entries -> {
                checkTwins("a listing", entries);
                return value(entries.get(key));
              });
      case PUT ->
          putTwin(map, request).put(key, request.value).execute().thenApply(version -> "done");
      case PUT_IF_ABSENT ->
          putTwin(map, request)
              .putIfAbsent(key, request.value, Lifetime.UNLIMITED)
              .execute()
              .thenApply(version -> String.valueOf(version != null));
      case REPLACE -> replace(map, request);
      case REMOVE ->
          map.update().remove(TWIN + key).remove(key).execute().thenApply(version -> "done");
    };
  }

  private static MapUpdate putTwin(ClusterMap map, Request request) {
    return map.update().put(TWIN + request.key, request.value);
  }

  /** Returns the replaced value. Tries again if the entry has changed meanwhile. */
  private static CompletableFuture<String> replace(ClusterMap map, Request request) {
    return map.get(request.key)
        .thenCompose(old ->
            old == null
                ? CompletableFuture.completedFuture(ABSENT)
                : putTwin(map, request)
                    .replace(request.key, request.value, old.version())
                    .execute()
                    .thenCompose(version ->
                        version != null
                            ? CompletableFuture.completedFuture("replaced " + old.value())
                            : replace(map, request)));
  }

  private static String value(MapEntry entry) {
    return entry == null ? ABSENT : entry.value();
  }

  @Override
  public void end(RaftNode<CoordinationState> node) {
    Process process = processes.computeIfAbsent(node, Process::new);
    process.survivesFaults = true;
    if (process.grant != null) {
      process.takeOrReleaseLock();
    }
  }

  @Override
  public boolean hasSettled(CoordinationState state) {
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
    failure = null;
    return ABSENT;
  }

  @Override
  public Step<String, String> step(String state, Request request) {
    return switch (request.action) {
      case GET, LIST -> new Step<>(state, state);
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
    return request.action == Action.GET || request.action == Action.LIST;
  }

  @Override
  public Object key(Request request) {
    return request.key;
  }
}
