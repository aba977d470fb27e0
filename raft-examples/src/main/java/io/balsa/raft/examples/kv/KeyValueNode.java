package io.balsa.raft.examples.kv;

import io.balsa.raft.examples.common.NodeOptions;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Runs a node of the key-value store. */
@Command(
    name = "kv-node",
    description =
        "Runs a node of a replicated key-value store. It stops when its standard input ends.")
public final class KeyValueNode implements Callable<Integer> {
  @Mixin private NodeOptions options;

  private KeyValueNode() {}

  public static void main(String[] args) {
    NodeOptions.execute(new KeyValueNode(), args);
  }

  @Override
  public Integer call() throws IOException {
    return options.run(
        new KeyValueStore(), KeyValueStore.VERSION, KeyValueHttp::keyCount, KeyValueHttp::new);
  }
}
