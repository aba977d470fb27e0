package io.balsa.raft.testkit;

import io.balsa.raft.StateMachine;
import io.balsa.raft.testkit.ContractReplica.Entry;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Creates the state machines for one part of a {@link StateMachineContract}, and closes each of
 * them once. A database holds files and native memory, so a test must not leave hundreds open.
 */
final class StateMachineScope<M extends StateMachine> implements AutoCloseable {
  private final StateMachineContract<M> contract;
  private final List<M> open = new ArrayList<>();

  StateMachineScope(StateMachineContract<M> contract) {
    this.contract = contract;
  }

  /** Returns a state machine in its initial state. */
  M create() {
    try {
      M machine = contract.stateMachine();
      open.add(machine);
      return machine;
    } catch (Exception e) {
      throw new AssertionError("stateMachine() threw " + e, e);
    }
  }

  /** Returns a new replica that has applied a log. */
  ContractReplica<M> replica(List<Entry> log) {
    ContractReplica<M> replica = new ContractReplica<>(create());
    log.forEach(replica::apply);
    return replica;
  }

  /** Closes a state machine and opens its files again. Returns null if the test cannot do that. */
  @Nullable M restart(M machine) throws Exception {
    close(machine);
    M reopened = contract.reopen(machine);
    if (reopened == machine) {
      throw new AssertionError(
          "reopen() returned the closed state machine: create a new one from its files");
    } else if (reopened != null) {
      open.add(reopened);
    }
    return reopened;
  }

  /** Closes a state machine before the end of this scope. */
  void close(M machine) {
    open.removeIf(other -> other == machine); // two state machines may be equal
    if (machine instanceof AutoCloseable resource) {
      try {
        resource.close();
      } catch (Exception e) {
        throw new AssertionError(
            "close() must succeed also within a batch and after a failed call, but threw " + e, e);
      }
    }
  }

  /** Closes the remaining state machines, even if one of them fails to close. */
  @Override
  public void close() {
    if (!open.isEmpty()) {
      try {
        close(open.get(0));
      } finally {
        close();
      }
    }
  }
}
