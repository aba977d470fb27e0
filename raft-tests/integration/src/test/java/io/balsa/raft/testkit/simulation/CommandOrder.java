package io.balsa.raft.testkit.simulation;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The invariant that the commands of a node, client or session run once, in the order of calls, and
 * never if the caller was told that they did not.
 */
final class CommandOrder {
  /** {@code indexes} has the log index of each executed command of the caller, by its number. */
  record Call(int number, TreeMap<Integer, Long> indexes) {}

  private final Map<Object, TreeMap<Integer, Long>> callers = new IdentityHashMap<>();
  private final Set<Call> refused = Collections.newSetFromMap(new IdentityHashMap<>());

  /** The calls of each command. There are several if a caller retries one that was undone. */
  private final Map<ByteBuffer, List<Call>> calls = new HashMap<>();

  private int callCount;

  /** The index of a command that was both refused and executed, or 0. */
  private long refusedIndex;

  /** Records a call. An earlier call with the same command has failed. */
  void proposed(Object caller, byte[] command) {
    TreeMap<Integer, Long> indexes = callers.computeIfAbsent(caller, first -> new TreeMap<>());
    calls
        .computeIfAbsent(ByteBuffer.wrap(command), first -> new ArrayList<>())
        .add(new Call(callCount++, indexes));
  }

  List<Call> callsOf(byte[] command) {
    return calls.getOrDefault(ByteBuffer.wrap(command), List.of());
  }

  /**
   * Records that a call has failed as not executed. An error in the caller's callback would be
   * lost, so the next command that any replica applies reports a contradiction.
   */
  void refused(byte[] command) {
    Call call = callsOf(command).getLast();
    refused.add(call);
    refusedIndex = call.indexes.getOrDefault(call.number, refusedIndex);
  }

  /** Checks a command that any replica applies. */
  void applied(long index, byte[] command) {
    Call call = null;
    for (Call next : callsOf(command)) {
      call = next;
      if (call.indexes.getOrDefault(call.number, 0L) == index) {
        break; // a slow replica has reached an earlier call
      }
    }
    if (refused.contains(call)) {
      refusedIndex = index;
    }
    if (refusedIndex > 0) {
      throw new AssertionError("the command at index " + refusedIndex + " failed as not executed");
    }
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
