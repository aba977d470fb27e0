package io.balsa.raft.testkit.simulation;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The invariant that the commands of a node, client or session run once, in the order of calls, and
 * never if the caller was told that they did not.
 */
final class CommandOrder {
  /** {@code indexes} has the log index of each executed command of the caller, by its number. */
  private record Call(int number, TreeMap<Integer, Long> indexes) {}

  private final Map<Object, TreeMap<Integer, Long>> callers = new IdentityHashMap<>();
  private final Map<ByteBuffer, Call> calls = new HashMap<>();
  private final Set<ByteBuffer> refused = new HashSet<>();

  /** The index of a command that was both refused and executed, or 0. */
  private long refusedIndex;

  /** Records a call. No two calls have the same command. */
  void proposed(Object caller, byte[] command) {
    TreeMap<Integer, Long> indexes = callers.computeIfAbsent(caller, first -> new TreeMap<>());
    calls.put(ByteBuffer.wrap(command), new Call(calls.size(), indexes));
  }

  /**
   * Records that a call has failed as not executed. An error in the caller's callback would be
   * lost, so the next command that any replica applies reports a contradiction.
   */
  void refused(byte[] command) {
    Call call = calls.get(ByteBuffer.wrap(command));
    refused.add(ByteBuffer.wrap(command));
    refusedIndex = call.indexes.getOrDefault(call.number, refusedIndex);
  }

  /** Checks a command that any replica applies. */
  void applied(long index, byte[] command) {
    if (refused.contains(ByteBuffer.wrap(command))) {
      refusedIndex = index;
    }
    if (refusedIndex > 0) {
      throw new AssertionError("the command at index " + refusedIndex + " failed as not executed");
    }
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
