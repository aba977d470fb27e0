package io.balsa.raft.testkit.disk;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Enumerates the states in which a crash can leave a disk, at every point of a run.
 *
 * <pre>{@code
 * SimulatedDisk disk = new SimulatedDisk(random);
 * CrashStates<String> states = CrashStates.of(disk, "");
 * save(disk.root(), "a");
 * states.expect("a");         // save() has returned, so its effect must be durable
 * states.forEach(state -> assertThat(load(state.disk().root())).isEqualTo(state.expected()));
 * }</pre>
 *
 * <ul>
 *   <li>A crash can occur before the first operation, and after each operation that changes the
 *       disk or makes changes durable.
 *   <li>After a power cut, any part of the unforced changes (those without an fsync) can survive.
 *       If there are only a few unforced changes, the check covers each subset of them. If there
 *       are many, the check covers the cases in which none, all, the first n, the last n, all but
 *       one, or only one of the changes survive. The check also covers states with a part of the
 *       last write.
 *   <li>If only the process dies, the disk keeps all changes, but a later power cut can still lose
 *       them.
 *   <li>The same run gives the same states in the same order. The check skips a repeated state,
 *       unless the expected value has changed in the meantime.
 * </ul>
 *
 * @param <E> the type of the expected values
 */
public final class CrashStates<E> {
  private static final int DEFAULT_LIMIT = 64;

  /**
   * The state of a disk after a crash.
   *
   * @param point the number of operations before the crash
   * @param after the last operation before the crash, or null if there was none
   * @param powerCut true after a power cut; false after a death of the process, whose unforced
   *     changes can still be lost
   * @param survivors describes the changes that have survived the crash
   * @param expected the value that the last call of {@link CrashStates#expect} before the crash has
   *     set
   * @param disk a disk in this state, for this check alone
   * @param <E> the type of the expected values
   */
  public record State<E>(
      int point,
      @Nullable Operation after,
      boolean powerCut,
      String survivors,
      E expected,
      SimulatedDisk disk) {
    @Override
    public String toString() {
      return "crash at point " + point + ", after " + after + ", where " + survivors;
    }
  }

  /**
   * Checks the state of a disk after a crash.
   *
   * @param <E> the type of the expected values
   */
  @FunctionalInterface
  public interface Check<E> {
    /**
     * Checks one state of the disk, and throws an exception if the state is wrong.
     *
     * @param state the state after a crash
     * @throws Exception if the state differs from {@link State#expected}; an {@link AssertionError}
     *     will do, too
     */
    void check(State<E> state) throws Exception;
  }

  private record Point(@Nullable Operation after, Tree tree) {}

  private final SimulatedDisk disk;
  private final List<Point> points = new ArrayList<>();

  /** The expectation at each point. */
  private final List<E> expectations = new ArrayList<>();

  private E expected;
  private int limit = DEFAULT_LIMIT;

  private CrashStates(SimulatedDisk disk, E expected) {
    this.disk = disk;
    this.expected = expected;
  }

  /**
   * Starts recording all operations that are performed on a disk. A simulated crash can also lose
   * unforced changes from before this call.
   *
   * @param disk the disk
   * @param expected the first expected value; see {@link #expect}
   * @param <E> the type of the expected values
   * @return the states, so far only those of this moment
   */
  public static <E> CrashStates<E> of(SimulatedDisk disk, E expected) {
    CrashStates<E> states = new CrashStates<>(disk, expected);
    synchronized (disk.driver()) {
      states.add(null);
      disk.driver().record(states::add);
    }
    return states;
  }

  private void add(@Nullable Operation operation) {
    points.add(new Point(operation, disk.driver().tree().copy()));
    expectations.add(expected);
  }

  /**
   * Sets the value that {@link State#expected} returns for each crash after this call. Your test
   * uses this value to check the data on the disk after such a crash. Before an operation, pass
   * both the old and the new data, for example {@code List.of("old", "new")}, because a crash can
   * leave either of them. After the operation, pass only the new data.
   *
   * @param newExpected the expected value, from this moment on
   */
  public void expect(E newExpected) {
    synchronized (disk.driver()) {
      expected = newExpected;
      expectations.set(expectations.size() - 1, newExpected);
    }
  }

  /**
   * Limits the number of crash states that are checked after each operation.
   *
   * @param states the limit, 64 by default
   * @return this
   */
  public CrashStates<E> atMost(int states) {
    limit = states;
    return this;
  }

  /**
   * Returns the number of points in the run at which a crash is simulated.
   *
   * @return the number of points
   */
  public int points() {
    synchronized (disk.driver()) {
      return points.size();
    }
  }

  /**
   * Stops recording and checks all states.
   *
   * @param check checks one state
   * @return the number of checked states
   * @throws AssertionError for the first wrong state; its message describes the crash
   */
  public int forEach(Check<E> check) {
    disk.driver().record(operation -> {});
    int count = 0;
    Set<Long> seen = new HashSet<>();
    E expected = null;
    for (int point = 0; point < points.size(); point++) {
      if (expectations.get(point) != expected) {
        expected = expectations.get(point);
        seen.clear();
      }
      Tree tree = points.get(point).tree();
      for (CrashChoices.Choice choice : CrashChoices.of(tree, limit)) {
        Tree left = tree.copy();
        left.crash(choice.survivors());
        if (seen.add(left.fingerprint())) {
          check(check, point, true, choice.description(), left, ++count);
        }
      }
      if (!tree.isClean() && seen.add(tree.fingerprint())) {
        check(
            check, point, false, "all changes survive, but are not durable", tree.copy(), ++count);
      }
    }
    return count;
  }

  private void check(
      Check<E> check, int point, boolean powerCut, String survivors, Tree tree, long seed) {
    SimulatedDisk state = new SimulatedDisk(new DiskOperations(new SplittableRandom(seed), tree));
    Operation after = points.get(point).after();
    check(check, new State<>(point, after, powerCut, survivors, expectations.get(point), state));
  }

  private void check(Check<E> check, State<E> state) {
    try {
      check.check(state);
    } catch (Exception | AssertionError e) {
      throw new AssertionError(state + ": " + e.getMessage(), e);
    }
  }
}
