package io.balsa.raft.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.coordination.CommandQueue.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CommandQueueTest {
  private static final int MANY = 100_000;

  private final CommandQueue queue = new CommandQueue();
  private final List<Integer> sent = new ArrayList<>();

  @Test
  void sendsFurtherCommandsInTheirOrderAfterResults() {
    for (int i = 0; i < 2 * CommandQueue.LIMIT; i++) {
      int number = i;
      add(() -> sent.add(number));
    }
    assertThat(sent).hasSize(CommandQueue.LIMIT);
    queue.completed();
    queue.completed();
    assertThat(sent).isEqualTo(IntStream.range(0, CommandQueue.LIMIT + 2).boxed().toList());
  }

  private Runnable add(Runnable command) {
    Runnable task = command::run; // a new object
    queue.add(task, Kind.CLAIM);
    return task;
  }

  /** Queues commands behind a full window, and returns their positions in the order of sending. */
  private List<Integer> orderOf(Kind... kinds) {
    IntStream.range(0, CommandQueue.LIMIT).forEach(i -> add(() -> {}));
    IntStream.range(0, kinds.length).forEach(i -> queue.add(() -> sent.add(i), kinds[i]));
    IntStream.range(0, kinds.length).forEach(i -> queue.completed());
    return sent;
  }

  @Test
  void releasesOvertakeClaims() {
    assertThat(orderOf(Kind.CLAIM, Kind.CLAIM, Kind.RELEASE, Kind.CLAIM, Kind.RELEASE))
        .containsExactly(2, 4, 0, 1, 3);
  }

  @Test
  void writesOvertakeNothingAndReleasesFollowThem() {
    assertThat(orderOf(Kind.CLAIM, Kind.WRITE, Kind.CLAIM, Kind.RELEASE, Kind.WRITE))
        .containsExactly(0, 1, 3, 2, 4);
  }

  @Test
  void removesOnlyCommandsThatWait() {
    List<Runnable> tasks =
        IntStream.range(-CommandQueue.LIMIT, 3).mapToObj(i -> add(() -> sent.add(i))).toList();
    sent.clear();
    assertThat(queue.remove(tasks.get(0))).isFalse();
    assertThat(queue.remove(tasks.get(CommandQueue.LIMIT + 1))).isTrue();
    assertThat(queue.remove(tasks.get(CommandQueue.LIMIT + 1))).isFalse();
    tasks.forEach(task -> queue.completed());
    assertThat(sent).containsExactly(0, 2);
  }

  /** After the end of a session, all commands fail at once. */
  @Test
  void commandsThatCompleteAtOnceNeedNoStack() {
    IntStream.range(0, CommandQueue.LIMIT).forEach(i -> add(() -> {}));
    for (int i = 0; i < MANY; i++) {
      add(() -> {
        sent.add(0);
        queue.completed();
      });
    }
    assertThat(sent).isEmpty();
    queue.completed();
    assertThat(sent).hasSize(MANY);
  }
}
