package io.balsa.raft.testkit;

import io.balsa.raft.ClosedException;
import io.balsa.raft.CommandContext;
import io.balsa.raft.CommandRejectedException;
import io.balsa.raft.Session;
import io.balsa.raft.StateMachine;
import io.balsa.raft.Timers;
import io.balsa.raft.internal.support.ManagedState;
import io.balsa.raft.internal.support.Throwables;
import io.balsa.raft.internal.value.CommandContextRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Executes commands on a state machine in a unit test, without a cluster. Use this driver in place
 * of a {@code RaftNode}:
 *
 * <pre>{@code
 * StateMachineDriver<Locks> driver = new StateMachineDriver<>(new Locks());
 * Session session = driver.openSession();
 * byte[] token = session.propose(acquire).join();
 * driver.advance(Duration.ofMinutes(1)); // the lock expires
 * }</pre>
 *
 * <p>All methods of the driver return when the state machine has executed the commands. If the
 * state machine throws an exception, which would stop a node, the driver throws the exception to
 * the test. A {@link CommandRejectedException} only fails the future of its command. Log time
 * begins at zero and changes only in {@link #advance}. Not thread-safe.
 *
 * @param <M> the type of the state machine
 */
public final class StateMachineDriver<M extends StateMachine> {
  private record Timer(String name, Duration time, byte[] command) {}

  private final M machine;
  private final Map<String, Timer> timers = new HashMap<>();
  private final List<String> changedTopics = new ArrayList<>();
  private final List<String> problems = new ArrayList<>();
  private long index;
  private Duration time = Duration.ZERO;
  private int version = 1;

  /**
   * Creates a driver.
   *
   * @param machine the state machine, which may have any state
   */
  public StateMachineDriver(M machine) {
    this.machine = machine;
  }

  /**
   * Returns the state machine.
   *
   * @return the argument of the constructor
   */
  public M stateMachine() {
    return machine;
  }

  /**
   * Executes a command without a session.
   *
   * @param command the command
   * @return a completed future with the result or the rejection
   */
  public CompletableFuture<byte[]> propose(byte[] command) {
    return execute(0, command);
  }

  /**
   * Opens a session. When the test closes the session, the driver reports the end of the session to
   * the state machine.
   *
   * @return the session
   */
  public Session openSession() {
    return new DriverSession(++index);
  }

  /**
   * Advances the log time. Timers whose time has come fire.
   *
   * @param duration the time, not negative
   */
  public void advance(Duration duration) {
    Duration end = time.plus(duration);
    Optional<Timer> next = nextTimer(end);
    while (next.isPresent()) {
      Timer timer = next.get();
      timers.remove(timer.name);
      time = timer.time;
      CompletableFuture<byte[]> fired = execute(0, timer.command);
      if (machine instanceof ManagedState && fired.isCompletedExceptionally()) {
        problems.add(Throwables.ofRejectedTimer(timer.name, fired.exceptionNow()));
      }
      next = nextTimer(end);
    }
    time = end;
  }

  private Optional<Timer> nextTimer(Duration end) {
    return timers.values().stream()
        .filter(timer -> timer.time.compareTo(end) <= 0)
        .min(Comparator.comparing(Timer::time).thenComparing(Timer::name));
  }

  /**
   * Activates a version of the state machine. From then on, {@link CommandContext#version()}
   * returns this version.
   *
   * @param version the version; 1 at the beginning
   */
  public void activateVersion(int version) {
    this.version = version;
  }

  /** Returns the arguments of all calls of {@link CommandContext#changed}, the oldest first. */
  public List<String> changedTopics() {
    return List.copyOf(changedTopics);
  }

  /**
   * Returns the arguments of all calls of {@link CommandContext#reportProblem}, the oldest first.
   * Like a node, the driver adds each rejected timer of a {@code TableStateMachine}.
   */
  public List<String> problems() {
    return List.copyOf(problems);
  }

  private CompletableFuture<byte[]> execute(long session, byte[] command) {
    CompletableFuture<byte[]> outcome = new CompletableFuture<>();
    try {
      byte[] result = machine.apply(context(session), command.clone());
      outcome.complete(result == null ? new byte[0] : result);
    } catch (CommandRejectedException e) {
      outcome.completeExceptionally(e);
    }
    machine.batchApplied(index);
    return outcome;
  }

  private CommandContext context(long session) {
    return new CommandContextRecord(
        ++index, time, session, version, new DriverTimers(), changedTopics::add, problems::add);
  }

  private final class DriverTimers implements Timers {
    @Override
    public void schedule(String name, Duration time, byte[] command) {
      ContractReplica.checkTimer(name, time, command);
      Duration now = StateMachineDriver.this.time;
      timers.put(name, new Timer(name, time.compareTo(now) < 0 ? now : time, command));
    }

    @Override
    public void cancel(String name) {
      timers.remove(name);
    }
  }

  private final class DriverSession implements Session {
    private final long id;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    DriverSession(long id) {
      this.id = id;
    }

    @Override
    public long id() {
      return id;
    }

    @Override
    public CompletableFuture<byte[]> propose(byte[] command) {
      return !isOpen()
          ? CompletableFuture.failedFuture(new ClosedException("the session is closed", null))
          : execute(id, command);
    }

    @Override
    public CompletableFuture<byte[]> propose(byte[] command, Duration timeout) {
      return propose(command);
    }

    @Override
    public boolean isOpen() {
      return !ended.isDone();
    }

    @Override
    public void onEnd(Runnable action) {
      ended.thenRun(action);
    }

    @Override
    public void close() {
      if (ended.complete(null)) {
        machine.sessionsEnded(context(0), List.of(id));
        machine.batchApplied(index);
      }
    }
  }
}
