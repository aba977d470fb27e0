package io.balsa.raft.examples.counter;

import io.balsa.raft.examples.common.ClusterClient;
import io.balsa.raft.examples.common.ExitCode;
import io.balsa.raft.examples.common.Outcome;
import java.io.IOException;
import java.io.PrintStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command-line client of the counter cluster. */
@Command(
    name = "counter",
    synopsisSubcommandLabel = "(increment | get)",
    description = "Uses a running counter cluster.",
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:success",
      "1:failed; nothing was executed",
      "2:invalid arguments",
      "5:outcome unknown: a retry may execute the request twice"
    })
public final class CounterClient {
  @Mixin private ClusterClient cluster;

  private final PrintStream out;
  private final PrintStream err;

  private CounterClient(PrintStream out, PrintStream err) {
    this.out = out;
    this.err = err;
  }

  public static void main(String[] args) {
    System.exit(run(System.out, System.err, args));
  }

  /** Runs the client and returns the exit code. */
  public static int run(PrintStream out, PrintStream err, String... args) {
    return ClusterClient.execute(new CounterClient(out, err), out, err, args);
  }

  @Command(description = "Adds to the counter and prints the new value.")
  int increment(
      @Option(
              names = "--by",
              paramLabel = "N",
              defaultValue = "1",
              description = "The number to add (default: ${DEFAULT-VALUE}).")
          long by)
      throws IOException {
    byte[] command = PublishedCounter.bytes(by);
    return print(cluster.propose(1, command, PublishedCounter::number));
  }

  @Command(description = "Prints the value (linearizable read).")
  int get() throws IOException {
    byte[] query = PublishedCounter.QUERY;
    return print(cluster.read(query, PublishedCounter::number));
  }

  private int print(Outcome<Long> outcome) {
    return ClusterClient.report(
        outcome,
        "counter",
        err,
        value -> {
          out.println(value);
          return ExitCode.OK;
        });
  }
}
