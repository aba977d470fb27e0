package io.balsa.raft.examples.demo;

import io.balsa.raft.examples.demo.Demonstration.GuaranteeViolatedException;
import java.util.List;

/**
 * Compares the values on all nodes with the acknowledged increments.
 *
 * @param start the value before the first increment
 * @param counts the counts of the load
 * @param reads linearizable reads after the last increment, one through each node
 * @param localValues the value in each node's state machine
 */
record FinalCheck(
    long start, IncrementLoad.Counts counts, List<Long> reads, List<Long> localValues) {

  /** Prints the result of the check if it passes. */
  void run(ProgressPrinter progress) throws GuaranteeViolatedException {
    check();
    long resolved = counts.withRead(reads.get(0)).resolved();
    progress.print(
        "  OK: all values are equal to %sthe acknowledged increments%s.",
        start == 0 ? "" : "%,d + ".formatted(start),
        resolved == 0 ? "" : " plus %,d of unknown outcome".formatted(resolved));
    progress.print("  No acknowledged increment was lost, and none was counted twice.");
  }

  private void check() throws GuaranteeViolatedException {
    long value = reads.get(0);
    if (!reads.stream().allMatch(read -> read == value)) {
      throw new GuaranteeViolatedException(
          "linearizable reads through different nodes returned different values: " + reads);
    }
    if (!localValues.stream().allMatch(local -> local == value)) {
      throw new GuaranteeViolatedException(
          "the nodes have the values " + localValues + ", but reads return " + value);
    }
    long lowest = start + counts.acknowledged();
    long highest = lowest + counts.unknown();
    if (value < lowest || value > highest || !counts.isPossible(counts.value(), value)) {
      throw new GuaranteeViolatedException(
          "the counter has the value %,d, which contradicts the results of the increments."
                  .formatted(value)
              + " It started at %,d. %,d increments were acknowledged, %,d have an unknown outcome,"
                  .formatted(start, counts.acknowledged(), counts.unknown())
              + " so the value must be %,d to %,d. The last acknowledged increment returned %,d"
                  .formatted(lowest, highest, counts.value()));
    }
  }
}
