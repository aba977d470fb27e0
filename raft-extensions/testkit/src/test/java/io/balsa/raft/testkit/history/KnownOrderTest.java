package io.balsa.raft.testkit.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.testkit.history.CellsModel.Kind;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A long queue. The order of two concurrent additions becomes visible only when they are removed.
 */
class KnownOrderTest {
  private static final int OPERATIONS = 1000;

  private static RandomHistories<List<String>, String, String> clients(int seed, int unknown) {
    return new RandomHistories<>(
        new QueueModel(),
        new Random(seed),
        8,
        OPERATIONS,
        unknown,
        random -> random.nextBoolean() ? QueueModel.TAKE : Long.toHexString(random.nextLong()));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5})
  void aQueueIsJudgedAtOnceThoughAFifthIsUnknown(int seed) {
    RandomHistories<List<String>, String, String> clients = clients(seed, OPERATIONS / 5);
    History<String, String> history = clients.run();
    assertThat(Linearizability.check(new QueueModel(), history, clients.executed()))
        .isEqualTo(new Verdict.Linearizable<>(OPERATIONS - OPERATIONS / 5));
    assertThat(Linearizability.check(new QueueModel(), history, 10 * OPERATIONS))
        .as("without the order")
        .isInstanceOf(Verdict.Undecided.class);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5})
  void neverAcceptsWrongOutput(int seed) {
    RandomHistories<List<String>, String, String> clients = clients(seed, OPERATIONS / 5);
    History<String, String> history = clients.run();
    List<Operation<String, String>> operations = history.operations();
    int changed = 300;
    while (operations.get(changed).output() == null) {
      changed++;
    }
    History<String, String> wrong = RandomHistories.withOutput(history, changed, "never put in");
    assertThat(Linearizability.check(new QueueModel(), wrong, clients.executed(), OPERATIONS))
        .isNotInstanceOf(Verdict.Linearizable.class);
  }

  /** Commands with and without a session are equal in the log. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5})
  void executedCommandCanHaveSeveralInputs(int seed) {
    List<CellsModel.Input> same =
        List.of(
            new CellsModel.Input(null, Kind.ADD, 1, 0), new CellsModel.Input(null, Kind.ADD, 1, 1));
    RandomHistories<Integer, CellsModel.Input, Integer> clients =
        new RandomHistories<>(
            new CellsModel(),
            new Random(seed),
            8,
            OPERATIONS,
            OPERATIONS / 5,
            random -> same.get(random.nextInt(2)));
    Partition<CellsModel.Input, Integer> partition = new Partition<>(null, clients.run().calls());
    List<Set<CellsModel.Input>> executed =
        clients.executed().stream().map(one -> Set.copyOf(same)).toList();
    assertThat(new KnownOrder<>(new CellsModel(), partition).explains(executed)).isTrue();
  }
}
