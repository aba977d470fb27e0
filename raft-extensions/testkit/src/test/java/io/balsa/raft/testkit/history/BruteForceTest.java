package io.balsa.raft.testkit.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.testkit.history.Operation.Outcome;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the checker with a brute-force one, on small histories. */
@Tag("slow")
class BruteForceTest {
  private static final int SEEDS = Integer.getInteger("balsa.seeds", 4_000);

  /** Tries every order of the operations, with and without each unknown one. */
  private static boolean hasOrder(
      List<Call<CellsModel.Input, Integer>> calls, boolean[] placed, int state) {
    boolean complete = true;
    for (int i = 0; i < calls.size(); i++) {
      Call<CellsModel.Input, Integer> call = calls.get(i);
      if (placed[i] || call.is(Outcome.FAILED)) {
        continue;
      }
      complete &= !call.is(Outcome.COMPLETED);
      if (!isBlocked(calls, placed, call) && fits(call, state)) {
        placed[i] = true;
        int next = new CellsModel().step(state, call.input()).state();
        boolean found = hasOrder(calls, placed, next);
        placed[i] = false;
        if (found) {
          return true;
        }
      }
    }
    return complete;
  }

  private static boolean isBlocked(
      List<Call<CellsModel.Input, Integer>> calls,
      boolean[] placed,
      Call<CellsModel.Input, Integer> call) {
    for (int i = 0; i < calls.size(); i++) {
      Call<CellsModel.Input, Integer> other = calls.get(i);
      if (!placed[i] && other.is(Outcome.COMPLETED) && other.returned() < call.invoked()) {
        return true;
      }
    }
    return false;
  }

  private static boolean fits(Call<CellsModel.Input, Integer> call, int state) {
    Integer specified = new CellsModel().step(state, call.input()).output();
    return !call.is(Outcome.COMPLETED) || Objects.equals(specified, call.operation().output());
  }

  private static final List<Function<Random, CellsModel.Input>> MIXES =
      List.of(
          random ->
              random.nextBoolean() ? CellsModel.read() : CellsModel.write(random.nextInt(1, 4)),
          random ->
              random.nextInt(4) == 0 ? CellsModel.read() : CellsModel.add(random.nextInt(1, 3)),
          random ->
              random.nextInt(4) == 0 ? CellsModel.read() : CellsModel.write(random.nextInt(1, 3)),
          random ->
              switch (random.nextInt(4)) {
                case 0 -> CellsModel.read();
                case 1 -> CellsModel.write(random.nextInt(3));
                case 2 -> CellsModel.add(random.nextInt(-1, 2));
                default -> CellsModel.swap(random.nextInt(3), random.nextInt(3));
              });

  private int good;
  private int bad;
  private int goodWithUnknown;
  private int badWithUnknown;

  @Test
  void agreesWithBruteForce() {
    for (int seed = 0; seed < SEEDS; seed++) {
      Random random = new Random(seed);
      int operations = random.nextInt(1, 8);
      int unknown = random.nextInt(0, 1 + Math.min(4, operations));
      Function<Random, CellsModel.Input> mix = MIXES.get(seed % MIXES.size());
      History<CellsModel.Input, Integer> history =
          new RandomHistories<>(
                  new CellsModel(), random, random.nextInt(1, 5), operations, unknown, mix)
              .run();
      assertThat(compare(seed, history)).as("seed %d", seed).isTrue();
      for (int id = 0; id < operations; id++) {
        Operation<CellsModel.Input, Integer> operation = history.operations().get(id);
        if (operation.outcome() == Outcome.COMPLETED && operation.output() != null) {
          int other = operation.output() + (random.nextBoolean() ? 1 : -1);
          compare(seed, RandomHistories.withOutput(history, id, other));
        }
      }
    }
    assertThat(good).isGreaterThan(SEEDS);
    assertThat(bad).isGreaterThan(SEEDS / 2);
    assertThat(goodWithUnknown).isGreaterThan(SEEDS / 2);
    assertThat(badWithUnknown).isGreaterThan(SEEDS / 4);
  }

  private boolean compare(int seed, History<CellsModel.Input, Integer> history) {
    List<Call<CellsModel.Input, Integer>> calls = history.calls();
    boolean expected = hasOrder(calls, new boolean[calls.size()], 0);
    Verdict<CellsModel.Input, Integer> verdict = Linearizability.check(new CellsModel(), history);
    assertThat(verdict)
        .as("seed %d: %s", seed, history.operations())
        .isInstanceOf(expected ? Verdict.Linearizable.class : Verdict.Violation.class);
    assertThat(
            Linearizability.check(new CellsModel(), history, anyOrder(new Random(seed), history)))
        .as("seed %d, with an order that means nothing: %s", seed, history.operations())
        .hasSameClassAs(verdict);
    boolean isUnknown = calls.stream().anyMatch(call -> call.is(Outcome.UNKNOWN));
    if (expected) {
      good++;
      goodWithUnknown += isUnknown ? 1 : 0;
    } else {
      bad++;
      badWithUnknown += isUnknown ? 1 : 0;
    }
    return expected;
  }

  /** Creates a random order of execution, with repeated and missing inputs. */
  private static List<Set<CellsModel.Input>> anyOrder(
      Random random, History<CellsModel.Input, Integer> history) {
    List<CellsModel.Input> inputs = history.operations().stream().map(Operation::input).toList();
    return Stream.generate(() -> Set.of(inputs.get(random.nextInt(inputs.size()))))
        .limit(random.nextInt(3 * inputs.size()))
        .toList();
  }
}
