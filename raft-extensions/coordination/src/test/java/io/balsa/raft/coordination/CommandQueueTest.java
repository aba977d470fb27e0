package io.balsa.raft.coordination;

import static org.assertj.core.api.Assertions.assertThat;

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
    queue.add(task);
    return task;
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
      add(
          () -> {
            sent.add(0);
            queue.completed();
          });
    }
    assertThat(sent).isEmpty();
    queue.completed();
    assertThat(sent).hasSize(MANY);
  }
}
