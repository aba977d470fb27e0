package io.balsa.raft.testkit.history;

import static io.balsa.raft.testkit.history.CellsModel.add;
import static io.balsa.raft.testkit.history.CellsModel.read;
import static io.balsa.raft.testkit.history.CellsModel.swap;
import static io.balsa.raft.testkit.history.CellsModel.write;
import static io.balsa.raft.testkit.history.QueueModel.TAKE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Histories by hand: the first number is the client, the last two are the times. */
class LinearizabilityTest {
  private static HandWrittenHistory<CellsModel.Input, Integer> cell() {
    return new HandWrittenHistory<>();
  }

  private static HandWrittenHistory<String, String> queue() {
    return new HandWrittenHistory<>();
  }

  private static void good(HandWrittenHistory<CellsModel.Input, Integer> story) {
    assertThat(Linearizability.check(new CellsModel(), story.history()))
        .matches(Verdict::isLinearizable);
  }

  private static Verdict.Violation<CellsModel.Input, Integer> bad(
      HandWrittenHistory<CellsModel.Input, Integer> story) {
    Verdict<CellsModel.Input, Integer> verdict =
        Linearizability.check(new CellsModel(), story.history());
    assertThat(verdict).isInstanceOf(Verdict.Violation.class);
    return (Verdict.Violation<CellsModel.Input, Integer>) verdict;
  }

  private static boolean isGoodQueue(HandWrittenHistory<String, String> story) {
    Verdict<String, String> verdict = Linearizability.check(new QueueModel(), story.history());
    assertThat(verdict).isNotInstanceOf(Verdict.Undecided.class);
    return verdict.isLinearizable();
  }

  @Test
  void acceptsEmptyHistory() {
    good(cell());
    good(cell().failed(1, write(1), 0, 10));
    good(cell().underWay(1, write(1), 0));
  }

  @Test
  void acceptsReadOfOwnWrite() {
    good(cell().did(1, write(1), null, 0, 1).did(1, read(), 1, 2, 3));
    bad(cell().did(1, write(1), null, 0, 1).did(1, read(), 0, 2, 3));
  }

  @Test
  void rejectsStaleRead() {
    bad(
        cell()
            .did(1, write(1), null, 0, 10)
            .did(1, write(2), null, 20, 30)
            .did(2, read(), 1, 40, 50));
  }

  @Test
  void rejectsUnwrittenValue() {
    bad(cell().did(1, write(1), null, 0, 10).did(2, read(), 7, 5, 20).lost(3, write(8), 0, 5));
  }

  @Test
  void acceptsEitherValueDuringWrite() {
    good(cell().did(1, write(1), null, 0, 100).did(2, read(), 0, 10, 20));
    good(cell().did(1, write(1), null, 0, 100).did(2, read(), 1, 10, 20));
    good(
        cell()
            .did(1, write(1), null, 0, 100)
            .did(2, read(), 0, 10, 20)
            .did(3, read(), 1, 30, 40)
            .did(2, read(), 1, 30, 40));
  }

  @Test
  void rejectsValueOfLaterWrite() {
    bad(cell().did(2, read(), 1, 0, 10).did(1, write(1), null, 11, 20));
    good(cell().did(2, read(), 1, 0, 10).did(1, write(1), null, 10, 20));
  }

  @Test
  void rejectsNewThenOldValueDuringWrite() {
    bad(cell().did(1, write(1), null, 0, 100).did(2, read(), 1, 10, 20).did(3, read(), 0, 30, 40));
  }

  @Test
  void rejectsDifferentOrdersOfWrites() {
    bad(
        cell()
            .did(1, write(1), null, 0, 100)
            .did(2, write(2), null, 0, 100)
            .did(3, read(), 1, 10, 20)
            .did(4, read(), 2, 30, 40)
            .did(3, read(), 1, 50, 60));
    bad(
        cell()
            .did(1, write(1), null, 0, 10)
            .did(2, write(2), null, 0, 10)
            .did(3, read(), 1, 20, 30)
            .did(4, read(), 2, 20, 30));
  }

  @Test
  void rejectsLostUpdate() {
    bad(cell().did(1, add(1), 1, 0, 10).did(2, add(1), 1, 5, 15));
    bad(cell().did(1, add(1), 1, 0, 10).did(2, add(1), 2, 5, 15).did(1, read(), 1, 20, 30));
    bad(cell().did(1, swap(0, 1), 1, 0, 10).did(2, swap(0, 2), 1, 0, 10));
  }

  @Test
  void rejectsRepeatedUpdate() {
    bad(cell().did(1, add(1), 2, 0, 10));
    bad(cell().did(1, add(1), 1, 0, 10).did(2, read(), 2, 20, 30));
    bad(cell().lost(1, add(1), 0, 10).did(2, read(), 1, 20, 30).did(2, read(), 2, 40, 50));
    good(
        cell()
            .lost(1, add(1), 0, 10)
            .lost(3, add(1), 0, 10)
            .did(2, read(), 1, 20, 30)
            .did(2, read(), 2, 40, 50));
  }

  @Test
  void acceptsAnyTimeOfUnknownWrite() {
    HandWrittenHistory<CellsModel.Input, Integer> never =
        cell().lost(1, write(1), 0, 10).did(2, read(), 0, 20, 30);
    good(never);
    good(never.did(2, read(), 1, 40, 50));
    good(cell().lost(1, write(1), 0, 10).did(2, read(), 1, 5, 7));
    good(cell().underWay(1, write(1), 0).did(2, read(), 1, 20, 30));
  }

  @Test
  void rejectsDisappearingUnknownWrite() {
    bad(
        cell()
            .lost(1, write(1), 0, 10)
            .did(2, read(), 0, 20, 30)
            .did(2, read(), 1, 40, 50)
            .did(3, read(), 0, 60, 70));
    bad(
        cell()
            .lost(1, write(1), 0, 10)
            .did(2, read(), 1, 20, 30)
            .did(2, write(2), null, 40, 50)
            .did(3, read(), 1, 60, 70));
  }

  @Test
  void rejectsUnknownWriteBeforeItsBegin() {
    bad(cell().did(2, read(), 1, 0, 10).lost(1, write(1), 11, 20));
  }

  @Test
  void equalUnknownWritesTakeEffectOnceEach() {
    HandWrittenHistory<CellsModel.Input, Integer> story =
        cell()
            .lost(1, write(1), 0, 10)
            .lost(2, write(1), 35, 36)
            .did(3, read(), 1, 20, 30)
            .did(3, write(2), null, 40, 50)
            .did(3, read(), 1, 60, 70);
    good(story);
    bad(story.did(3, write(3), null, 80, 90).did(3, read(), 1, 100, 110));
  }

  @Test
  void rejectsVisibleFailedWrite() {
    bad(cell().failed(1, write(1), 0, 10).did(2, read(), 1, 20, 30));
    bad(cell().failed(1, write(1), 0, 10).did(2, read(), 1, 5, 8));
    good(cell().failed(1, write(1), 0, 10).did(2, read(), 0, 20, 30));
  }

  @Test
  void acceptsConsecutiveUnknownOperations() {
    HandWrittenHistory<CellsModel.Input, Integer> story = cell();
    for (int i = 1; i <= 7; i++) {
      story.lost(i, swap(i - 1, i), 0, 10);
    }
    good(story.did(9, read(), 7, 20, 30));
    bad(story.did(9, read(), 6, 40, 50));
  }

  @Test
  void checksKeysIndependently() {
    HandWrittenHistory<CellsModel.Input, Integer> story =
        cell()
            .did(1, write(1).on("x"), null, 0, 10)
            .did(1, write(2).on("y"), null, 20, 30)
            .did(2, read().on("y"), 2, 40, 50)
            .did(2, read().on("x"), 1, 60, 70);
    good(story);
    assertThat(bad(story.did(3, read().on("y"), 1, 80, 90)).key()).isEqualTo("y");
  }

  /** The four histories in section 2.2 of Herlihy and Wing, 1990. */
  @Test
  void checksQueuesOfHerlihyAndWing() {
    assertThat(
            isGoodQueue(
                queue()
                    .did(1, "x", null, 0, 3)
                    .did(2, "y", null, 1, 2)
                    .did(2, TAKE, "x", 4, 5)
                    .did(1, TAKE, "y", 6, 7)
                    .underWay(1, "z", 8)))
        .isTrue();
    assertThat(
            isGoodQueue(
                queue().did(1, "x", null, 0, 1).did(2, "y", null, 2, 4).did(1, TAKE, "y", 3, 5)))
        .isFalse();
    assertThat(isGoodQueue(queue().underWay(1, "x", 0).did(2, TAKE, "x", 1, 2))).isTrue();
    assertThat(
            isGoodQueue(
                queue()
                    .did(1, "x", null, 0, 2)
                    .did(2, "y", null, 1, 3)
                    .did(1, TAKE, "y", 4, 6)
                    .did(3, TAKE, "y", 5, 7)))
        .isFalse();
  }

  /** Two queues, each in program order, but not in real time. */
  @Test
  void rejectsProgramOrderAgainstRealTime() {
    assertThat(
            isGoodQueue(
                queue().did(1, "x", null, 0, 1).did(2, "y", null, 2, 3).did(2, TAKE, "y", 4, 5)))
        .isFalse();
  }

  @Test
  void undecidedIsNotLinearizable() {
    HandWrittenHistory<CellsModel.Input, Integer> story = cell();
    for (int i = 0; i < 12; i++) {
      story.did(i, add(1 << i), null, 0, 100);
    }
    Model<Integer, CellsModel.Input, Integer> mute =
        new Model<>() {
          @Override
          public Integer initial() {
            return 0;
          }

          @Override
          public Step<Integer, Integer> step(Integer state, CellsModel.Input input) {
            return new Step<>(new CellsModel().step(state, input).state(), null);
          }

          @Override
          public boolean accepts(CellsModel.Input input, Integer specified, Integer observed) {
            return observed == null;
          }
        };
    History<CellsModel.Input, Integer> history = story.did(99, read(), 5, 200, 300).history();
    assertThat(Linearizability.check(mute, history, 1_000))
        .isEqualTo(new Verdict.Undecided<>(null, 1_001))
        .doesNotMatch(Verdict::isLinearizable);
    assertThat(Linearizability.check(mute, history)).isInstanceOf(Verdict.Violation.class);
  }

  @Test
  void violationPrecedesUndecidedKey() {
    HandWrittenHistory<CellsModel.Input, Integer> story = cell().did(0, read().on("easy"), 1, 0, 1);
    for (int i = 0; i < 10; i++) {
      story.did(i, write(i).on("hard"), null, 0, 100);
    }
    story.did(0, read().on("hard"), 77, 200, 300);
    assertThat(Linearizability.check(new CellsModel(), story.history(), 100))
        .isInstanceOf(Verdict.Violation.class);
    HandWrittenHistory<CellsModel.Input, Integer> turned = cell();
    for (int i = 0; i < 10; i++) {
      turned.did(i, write(i).on("hard"), null, 0, 100);
    }
    turned.did(0, read().on("hard"), 77, 200, 300).did(0, read().on("easy"), 1, 2, 3);
    assertThat(Linearizability.check(new CellsModel(), turned.history(), 100))
        .isInstanceOf(Verdict.Violation.class);
  }

  @Test
  void explainsViolation() {
    Verdict.Violation<CellsModel.Input, Integer> violation =
        bad(
            cell()
                .did(1, write(1).on("x"), null, 0, 10)
                .lost(4, write(9).on("x"), 5, 15)
                .did(2, write(2).on("x"), null, 20, 30)
                .did(3, read().on("x"), 1, 40, 50)
                .did(1, write(5).on("x"), null, 60, 70));
    assertThat(violation.prefix()).extracting(Operation::input).asString().contains("write 2");
    assertThat(violation.unplaced()).extracting(Operation::client).containsExactly(3L);
    assertThat(violation.key()).isEqualTo("x");
    assertThat(violation.toString().lines())
        .contains(
            "unused        4         5         ?  write 9 -> ?",
            "     2        2        20        30  write 2 -> null",
            "  none        3        40        50  read -> 1   (the model returns 2)");
  }

  @Test
  void showsEndOfLongViolation() {
    HandWrittenHistory<CellsModel.Input, Integer> story = cell();
    for (int i = 1; i <= 25; i++) {
      story.did(1, add(1), i, 10 * i, 10 * i + 5);
    }
    assertThat(bad(story.did(1, read(), 3, 1000, 1001)).toString().lines())
        .hasSize(15)
        .last()
        .isEqualTo("The first 15 operations are not shown.");
  }

  /** An operation that changes nothing now can change something later. */
  @Test
  void writeOfSameValueIsNoRead() {
    good(
        cell()
            .did(1, write(0), null, 0, 100)
            .did(2, write(1), null, 0, 10)
            .did(2, read(), 1, 20, 30)
            .did(2, read(), 0, 40, 50));
  }

  @Test
  void refusesModelWithWrongReadOnly() {
    Model<Integer, String, Integer> counting =
        new Model<>() {
          @Override
          public Integer initial() {
            return 0;
          }

          @Override
          public Step<Integer, Integer> step(Integer state, String input) {
            return new Step<>(state + 1, null);
          }

          @Override
          public boolean isReadOnly(String input) {
            return true;
          }
        };
    HandWrittenHistory<String, Integer> story = new HandWrittenHistory<>();
    assertThatThrownBy(
            () -> Linearizability.check(counting, story.did(1, "a", null, 0, 1).history()))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("a");
  }

  /** Otherwise both clients could have been second. */
  @Test
  void refusesModelThatModifiesStates() {
    Model<List<String>, String, Integer> adding =
        new Model<>() {
          @Override
          public List<String> initial() {
            return new ArrayList<>();
          }

          @Override
          public Step<List<String>, Integer> step(List<String> state, String input) {
            state.add(input);
            return new Step<>(state, state.size());
          }
        };
    HandWrittenHistory<String, Integer> story = new HandWrittenHistory<>();
    story.did(1, "a", 3, 0, 10).did(2, "b", 2, 0, 20);
    assertThatThrownBy(() -> Linearizability.check(adding, story.history()))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("for the input a;");
  }

  /** Both unknown operations explain the first read, but only one of them is needed later. */
  @Test
  void distinguishesUsedUnknownOperations() {
    good(
        cell()
            .lost(1, add(1), 0, 10)
            .lost(2, swap(0, 1), 0, 10)
            .did(3, read(), 1, 20, 30)
            .did(3, write(5), null, 40, 50)
            .did(3, read(), 6, 60, 70));
  }
}
