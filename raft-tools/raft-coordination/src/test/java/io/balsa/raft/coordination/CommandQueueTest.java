package io.balsa.raft.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.coordination.CommandQueue.Place;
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

  private Place add(Runnable command) {
    Place place = new Place(command);
    queue.add(place);
    return place;
  }

  @Test
  void removesOnlyCommandsThatWait() {
    List<Place> places =
        IntStream.range(-CommandQueue.LIMIT, 3).mapToObj(i -> add(() -> sent.add(i))).toList();
    sent.clear();
    assertThat(queue.remove(places.get(0))).isFalse();
    assertThat(queue.remove(places.get(CommandQueue.LIMIT + 1))).isTrue();
    assertThat(queue.remove(places.get(CommandQueue.LIMIT + 1))).isFalse();
    places.forEach(place -> queue.completed());
    assertThat(sent).containsExactly(0, 2);
  }

  @Test
  void sendsFurtherCommandsAfterAnError() {
    assertThatThrownBy(
            () ->
                add(
                    () -> {
                      throw new OutOfMemoryError("on purpose");
                    }))
        .hasMessage("on purpose");
    add(() -> sent.add(1));
    assertThat(sent).containsExactly(1);
  }

  /** A recursion of the service can release a lock in a finally block, at each depth. */
  @Test
  void sendsFurtherCommandsAfterAStackOverflow() {
    Runnable nothing = () -> {};
    for (int i = 0; i < 3; i++) {
      addAtEndOfStack(nothing);
    }
    IntStream.range(0, MANY).forEach(i -> queue.completed());
    add(() -> sent.add(1));
    assertThat(sent).containsExactly(1);
  }

  private void addAtEndOfStack(Runnable command) {
    try {
      addAtEndOfStack(command);
    } catch (StackOverflowError e) {
      add(command);
    }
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
