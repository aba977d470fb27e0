package io.balsa.raft.examples.counter;

import io.balsa.raft.examples.common.NodeOptions;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Runs a node of the counter cluster. */
@Command(
    name = "counter-node",
    description = "Runs a node of a replicated counter. It stops when its standard input ends.")
public final class CounterNode implements Callable<Integer> {
  @Mixin private NodeOptions options;

  private CounterNode() {}

  public static void main(String[] args) {
    NodeOptions.execute(new CounterNode(), args);
  }

  @Override
  public Integer call() throws IOException {
    PublishedCounter counter = new PublishedCounter();
    return options.run(counter, 1, _ -> counter::value, CounterHttp::new);
  }
}
