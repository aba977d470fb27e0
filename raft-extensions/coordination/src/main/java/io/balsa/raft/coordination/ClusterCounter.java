package io.balsa.raft.coordination;

import io.balsa.raft.RaftNode;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A replicated number, which is 0 at first. To assign many numbers with one command, add the size
 * of the range.
 *
 * <p>Thread-safe. No method blocks. The futures fail like those of {@link RaftNode#propose} and
 * {@link RaftNode#read}. Additions keep their order with the other writes of this process, and
 * locks protect them, as described in {@link ClusterMap}.
 */
public final class ClusterCounter {
  private final RequestSender sender;
  private final String name;

  ClusterCounter(RequestSender sender, String name) {
    this.sender = sender;
    this.name = name;
  }

  /**
   * Adds a number to the counter exactly once. The value overflows like a {@code long}.
   *
   * @param delta the number, which may be negative
   * @return the new value
   */
  public CompletableFuture<Long> add(long delta) {
    return DependentFuture.map(
        sender.write(new CoordinationCommand.Add(name, delta), List.of()),
        CoordinationResult::value);
  }

  /**
   * Reads the counter. The result reflects every change that was complete before this call.
   *
   * @return the value
   */
  public CompletableFuture<Long> get() {
    return sender.read(new CoordinationQuery.GetCounter(name));
  }
}
