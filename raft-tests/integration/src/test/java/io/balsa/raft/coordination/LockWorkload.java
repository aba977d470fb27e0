package io.balsa.raft.coordination;

import io.balsa.raft.RaftException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.testkit.simulation.Workload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * Processes compete for a semaphore, a lock and an election in a simulation.
 *
 * <ul>
 *   <li>The valid grants of all processes are never more than the permits, and the cluster knows
 *       each of them.
 *   <li>The tokens of a lock rise from holder to holder.
 *   <li>No write of a former holder lands; see {@link HolderWrites}.
 *   <li>When all processes have released their grants, no claim is left, although the sessions are
 *       still open.
 * </ul>
 *
 * The model accepts all results.
 */
public final class LockWorkload
    implements Workload<CoordinationState, Boolean, LockWorkload.Request, Boolean> {
  private static final Duration KEPT = Duration.ofMillis(200);
  private static final int SEMAPHORE = 0;
  private static final int ELECTION = 2;
  private static final int PERMITS = 2;

  enum Action {
    ACQUIRE,
    ACQUIRE_IN_TIME,
    TRY,
    CANCEL,
    RELEASE,
    RELEASE_LATER,
    WRITE,
    WRITE_AND_RELEASE,
    READ
  }

  /** A request of one process. */
  public record Request(Action action, int lock) {}

  private Map<RaftNode<CoordinationState>, Process> processes = new LinkedHashMap<>();
  private Map<Integer, Long> highestTokens = new HashMap<>();
  private HolderWrites writes = new HolderWrites();

  /** The locks of one process. */
  private final class Process {
    private final SimulatedAccess access;
    private final Coordination coordination;
    private final Map<Integer, CompletableFuture<Grant>> requests = new HashMap<>();
    private final Map<Integer, Grant> grants = new HashMap<>();
    private boolean hasEnded;

    Process(RaftNode<CoordinationState> node) {
      access = new SimulatedAccess(node);
      coordination = access.open();
    }

    ClusterLock lock(int lock) {
      return switch (lock) {
        case SEMAPHORE -> coordination.semaphore("a", PERMITS);
        case ELECTION -> coordination.election("a").lock();
        default -> coordination.lock("a");
      };
    }

    void execute(Request request) {
      switch (request.action) {
        case ACQUIRE -> request(request.lock, lock(request.lock).acquireAsync());
        case ACQUIRE_IN_TIME -> {
          Claim claim = lock(request.lock).claim(true);
          access.schedule(KEPT, claim::leave);
          request(request.lock, claim.result);
        }
        case TRY -> request(request.lock, lock(request.lock).tryAcquireAsync());
        case CANCEL -> {
          CompletableFuture<Grant> waiting = requests.remove(request.lock);
          if (waiting != null) {
            waiting.cancel(false);
          }
        }
        case RELEASE, RELEASE_LATER -> {
          Grant grant = grants.remove(request.lock);
          if (grant != null && request.action == Action.RELEASE) {
            grant.closeInBackground();
          } else if (grant != null) {
            grant.claim.end(KEPT.toMillis(), 0);
          }
        }
        case WRITE -> write(request.lock);
        case WRITE_AND_RELEASE -> {
          write(request.lock);
          write(request.lock);
          execute(new Request(Action.RELEASE, request.lock));
        }
        case READ -> {}
      }
    }

    private void write(int lock) {
      Grant grant = grants.get(lock);
      boolean isExclusive = lock != SEMAPHORE && grant != null && grant.isValid();
      writes.write(coordination, lock, isExclusive ? grant : null);
    }

    private void request(int lock, CompletableFuture<Grant> request) {
      CompletableFuture<Grant> before = requests.put(lock, request);
      if (before != null) {
        before.cancel(false);
      }
      request.whenComplete((grant, problem) -> {
        if (grant != null) {
          acquired(lock, grant);
        } else if (problem != null
            && !(problem instanceof CancellationException)
            && !(problem instanceof RaftException)) {
          failure = "a request for lock %d failed: %s".formatted(lock, problem);
        }
      });
    }

    private void acquired(int lock, Grant grant) {
      long highest = highestTokens.getOrDefault(lock, 0L);
      if (lock != SEMAPHORE && grant.isValid() && grant.token() < highest) {
        failure = "lock %d has token %d after token %d".formatted(lock, grant.token(), highest);
      }
      highestTokens.merge(lock, grant.token(), Math::max);
      writes.onGrant(lock, grant.token());
      Grant before = grants.put(lock, grant);
      if (before != null) {
        before.closeInBackground();
      }
      if (hasEnded) {
        grant.closeInBackground();
      }
    }

    /** Returns whether no request waits, whose grant would change the state again. */
    boolean hasSettled() {
      boolean isKilled = !hasEnded;
      return isKilled
          || (!access.hasDelayedTasks()
              && requests.values().stream().allMatch(CompletableFuture::isDone));
    }

    /** Waits for the pending requests, and releases their grants, too. */
    void end() {
      hasEnded = true;
      grants.values().forEach(Grant::closeInBackground);
    }
  }

  /** The first broken rule that a callback has found, or null. */
  private String failure;

  private void runDelayedTasks() {
    processes.values().forEach(process -> process.access.runDelayedTasks());
    if (failure != null) {
      throw new AssertionError(failure);
    }
  }

  private List<Long> validTokens(int lock) {
    List<Long> tokens = new ArrayList<>();
    for (Process process : processes.values()) {
      Grant grant = process.grants.get(lock);
      if (grant != null && grant.isValid()) {
        tokens.add(grant.token());
      }
    }
    return tokens;
  }

  @Override
  public CoordinationState stateMachine() {
    return new CoordinationState();
  }

  @Override
  public Request next(RandomGenerator random) {
    Action[] actions = Action.values();
    return new Request(actions[random.nextInt(actions.length)], random.nextInt(3));
  }

  /** Each grant that is valid before and after a read must be in the state that was read. */
  @Override
  public CompletableFuture<Boolean> execute(RaftNode<CoordinationState> node, Request request) {
    runDelayedTasks();
    processes.computeIfAbsent(node, Process::new).execute(request);
    int lock = request.lock;
    List<Long> before = validTokens(lock);
    if (before.size() > (lock == SEMAPHORE ? PERMITS : 1)) {
      throw new AssertionError("lock %d has the holders %s".formatted(lock, before));
    }
    return node.read(
            state -> {
              writes.check(state);
              return tokens(state, lock);
            })
        .thenApply(tokens -> {
          tokens.forEach(token -> writes.onGrant(lock, token));
          before.retainAll(validTokens(lock));
          if (!tokens.containsAll(before)) {
            throw new AssertionError(
                "lock %d: tokens %s are valid, but the cluster has granted %s"
                    .formatted(lock, before, tokens));
          }
          return true;
        });
  }

  private static long lastHolder(ClaimQueue queue) {
    long last = Long.MIN_VALUE;
    for (var holder : queue.holders()) {
      last = holder.getKey();
    }
    return last;
  }

  /** Returns whether no claim waits for a free lock, or in front of a holder. */
  private static boolean invariantsHold(LockTable table) {
    for (Map.Entry<String, ClaimQueue> lock : table.locks()) {
      ClaimQueue queue = lock.getValue();
      boolean isInOrder =
          queue.waiting().size() == 0
              || lock.getKey().startsWith(LockTable.ELECTION)
              || queue.waiting().first().getKey() > lastHolder(queue);
      if (queue.size() == 0 || queue.hasFreePermit() || !isInOrder) {
        return false;
      }
    }
    return true;
  }

  private static List<Long> tokens(CoordinationState state, int lock) {
    if (!invariantsHold(state.locks())) {
      throw new AssertionError(
          "the state is inconsistent: " + CoordinationStateTest.content(state));
    }
    String name = lock == SEMAPHORE ? "semaphore/a" : lock == ELECTION ? "election/a" : "lock/a";
    ClaimQueue queue = state.locks().locks().get(name);
    List<Long> tokens = new ArrayList<>();
    if (queue != null) {
      queue.holders().forEach(claim -> tokens.add(claim.getValue().token()));
    }
    return tokens;
  }

  @Override
  public void end(RaftNode<CoordinationState> node) {
    Process process = processes.get(node);
    if (process != null) {
      process.end();
    }
  }

  /** A delayed task can change the state again, so it runs after the check. */
  @Override
  public boolean hasSettled(CoordinationState state) {
    boolean hasSettled =
        state.locks().locks().size() == 0
            && processes.values().stream().allMatch(Process::hasSettled);
    runDelayedTasks();
    return hasSettled;
  }

  @Override
  public Object state(CoordinationState state) {
    return CoordinationStateTest.content(state);
  }

  /** Called at the end of each seed, whose grants say nothing about the next one. */
  @Override
  public Boolean initial() {
    processes = new LinkedHashMap<>();
    highestTokens = new HashMap<>();
    writes = new HolderWrites();
    failure = null;
    return true;
  }

  @Override
  public Step<Boolean, Boolean> step(Boolean state, Request request) {
    return new Step<>(true, true);
  }

  @Override
  public boolean isReadOnly(Request request) {
    return true;
  }
}
