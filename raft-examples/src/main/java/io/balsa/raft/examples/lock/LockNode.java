package io.balsa.raft.examples.lock;

import io.balsa.raft.coordination.Coordination;
import io.balsa.raft.coordination.CoordinationState;
import io.balsa.raft.examples.common.NodeOptions;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Runs a node of the lock service. */
@Command(
    name = "lock-node",
    description =
        "Runs a node of a replicated lock service. It stops when its standard input ends.")
public final class LockNode implements Callable<Integer> {
  @Mixin private NodeOptions options;

  private LockNode() {}

  public static void main(String[] args) {
    NodeOptions.execute(new LockNode(), args);
  }

  @Override
  public Integer call() throws IOException {
    CoordinationState state = new CoordinationState();
    return options.run(
        state, 1, _ -> state::lockCount, node -> new LockHttp(Coordination.of(node)));
  }
}
