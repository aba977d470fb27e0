package io.balsa.raft.testkit.simulation;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.TreeMap;

/** The invariant that the commands of a node, client or session run once, in the order of calls. */
final class CommandOrder {
  /** {@code indexes} has the log index of each executed command of the caller, by its number. */
  private record Call(int number, TreeMap<Integer, Long> indexes) {}

  private final Map<Object, TreeMap<Integer, Long>> callers = new IdentityHashMap<>();
  private final Map<ByteBuffer, Call> calls = new HashMap<>();

  /** Records a call. No two calls have the same command. */
  void proposed(Object caller, byte[] command) {
    TreeMap<Integer, Long> indexes = callers.computeIfAbsent(caller, first -> new TreeMap<>());
    calls.put(ByteBuffer.wrap(command), new Call(calls.size(), indexes));
  }

  /** Checks a command that any replica applies. */
  void applied(long index, byte[] command) {
    Call call = calls.get(ByteBuffer.wrap(command));
    if (call == null) {
      return;
    }
    Long first = call.indexes.putIfAbsent(call.number, index);
    if (first != null && first != index) {
      throw new AssertionError("the command at index %d ran again at %d".formatted(first, index));
    }
    Map.Entry<Integer, Long> later = call.indexes.higherEntry(call.number);
    if (later != null && later.getValue() < index) {
      throw new AssertionError(
          "the command at index %d was proposed before that at %d"
              .formatted(index, later.getValue()));
    }
  }
}
