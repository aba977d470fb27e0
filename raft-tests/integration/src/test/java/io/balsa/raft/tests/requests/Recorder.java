package io.balsa.raft.tests.requests;

import io.balsa.raft.CommandContext;
import io.balsa.raft.CommandRejectedException;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Records the numbers of its commands in their order. It rejects negative numbers. */
final class Recorder implements StateMachine {
  static final String TOPIC = "numbers";

  /** The query for all numbers. */
  static final byte[] ALL = atLeast(0);

  private final List<Integer> numbers = new ArrayList<>();
  private final Runnable work;

  /** Creates a state machine that does this work for each command. */
  Recorder(Runnable work) {
    this.work = work;
  }

  static byte[] command(int number) {
    return command(number, 8, 0);
  }

  static byte[] command(int number, int bytes, int resultBytes) {
    return ByteBuffer.allocate(bytes).putInt(number).putInt(resultBytes).array();
  }

  /** Returns a query for all numbers, which has no result while there are fewer. */
  static byte[] atLeast(int count) {
    return ByteBuffer.allocate(4).putInt(count).array();
  }

  static List<Integer> numbers(byte[] result) {
    ByteBuffer in = ByteBuffer.wrap(result);
    return IntStream.range(0, result.length / 4).mapToObj(i -> in.getInt()).toList();
  }

  static List<Integer> upTo(int count) {
    return IntStream.range(0, count).boxed().toList();
  }

  @Override
  public byte[] apply(CommandContext context, byte[] command) {
    work.run();
    ByteBuffer in = ByteBuffer.wrap(command);
    int number = in.getInt();
    if (number < 0) {
      throw new CommandRejectedException("number must not be negative: " + number);
    }
    numbers.add(number);
    context.changed(TOPIC);
    return new byte[in.getInt()];
  }

  @Override
  public byte[] query(byte[] query) {
    ByteBuffer out = ByteBuffer.allocate(4 * numbers.size());
    numbers.forEach(out::putInt);
    return numbers.size() < ByteBuffer.wrap(query).getInt() ? null : out.array();
  }

  @Override
  public SnapshotWriter snapshot() {
    byte[] image = query(ALL);
    return out -> out.write(image);
  }

  @Override
  public void restore(InputStream snapshot) throws IOException {
    numbers.clear();
    numbers.addAll(numbers(snapshot.readAllBytes()));
  }
}
