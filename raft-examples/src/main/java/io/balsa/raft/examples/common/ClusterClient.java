package io.balsa.raft.examples.common;

import io.balsa.raft.RaftException;
import io.balsa.raft.client.RaftClient;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/**
 * The options and requests of command-line clients that use a {@link RaftClient}. It finds the
 * leader, and sends a command again after a failure without executing it twice.
 */
@Command(mixinStandardHelpOptions = true)
public final class ClusterClient {
  /** System property with the default of {@code --cluster}. */
  public static final String PROPERTY = "balsa.nodes";

  /** A request to the cluster. */
  @FunctionalInterface
  private interface Request {
    CompletableFuture<byte[]> sendTo(RaftClient client);
  }

  @Option(
      names = "--cluster",
      scope = ScopeType.INHERIT,
      paramLabel = "HOST:PORT,...",
      defaultValue = "${sys:balsa.nodes:-127.0.0.1:7001,127.0.0.1:7002,127.0.0.1:7003}",
      description = "Raft addresses of one or more nodes (default: ${DEFAULT-VALUE}).")
  private List<String> addresses;

  @Option(
      names = "--timeout",
      scope = ScopeType.INHERIT,
      paramLabel = "MS",
      defaultValue = "10000",
      description = "Time limit in milliseconds (default: ${DEFAULT-VALUE}).")
  private long timeout;

  private ClusterClient() {}

  /** Runs a client and returns its exit code. */
  public static int execute(Object client, PrintStream out, PrintStream err, String... args) {
    CommandLine line = new CommandLine(client);
    line.setOut(new PrintWriter(out, true)).setErr(new PrintWriter(err, true));
    line.setExecutionExceptionHandler((e, command, parsed) -> {
      err.println(line.getCommandName() + ": " + e.getMessage());
      return e instanceof IllegalArgumentException ? ExitCode.USAGE : ExitCode.FAILED;
    });
    return line.execute(args);
  }

  /** Prints the result or the error of a request; returns the exit code. */
  public static <T> int report(
      Outcome<T> outcome, String client, PrintStream err, ToIntFunction<T> executed) {
    return switch (outcome) {
      case Outcome.Executed(T value) -> executed.applyAsInt(value);
      case Outcome.NotExecuted(String reason) -> {
        err.println(client + ": " + reason);
        yield ExitCode.FAILED;
      }
      case Outcome.Unknown(String reason) -> {
        err.println(client + ": " + reason);
        err.println(
            "The outcome is unknown: the request may have been executed, or may still be. Retry only"
                + " if executing it twice does no harm.");
        yield ExitCode.UNKNOWN;
      }
    };
  }

  /**
   * Executes a command exactly once.
   *
   * @param version the first version of the state machine that knows the command
   * @param decoder decodes the response of the state machine
   */
  public <T> Outcome<T> propose(int version, byte[] command, Function<byte[], T> decoder)
      throws IOException {
    return send(
        client -> client.requireVersion(version).thenCompose(active -> client.propose(command)),
        decoder);
  }

  /**
   * Queries the state machine (linearizable).
   *
   * @param decoder decodes the result
   */
  public <T> Outcome<T> read(byte[] query, Function<byte[], T> decoder) throws IOException {
    return send(client -> client.read(query), decoder);
  }

  private <T> Outcome<T> send(Request request, Function<byte[], T> decoder) throws IOException {
    String[] nodes = addresses.toArray(String[]::new);
    RaftClient.Builder builder =
        RaftClient.builder(nodes).requestTimeout(Duration.ofMillis(timeout)).insecure();
    try (RaftClient client = builder.open()) {
      return await(request.sendTo(client), decoder);
    }
  }

  /** Waits for the result of a {@link RaftClient}, and classifies failures. */
  public static <T> Outcome<T> await(
      CompletableFuture<byte[]> result, Function<byte[], T> decoder) {
    try {
      return new Outcome.Executed<>(decoder.apply(result.join()));
    } catch (CompletionException e) {
      return classify(e.getCause());
    }
  }

  private static <T> Outcome<T> classify(Throwable failure) {
    if (failure instanceof RaftException e) {
      return e.mayBeExecuted()
          ? new Outcome.Unknown<>(e.getMessage())
          : new Outcome.NotExecuted<>(e.getMessage());
    }
    throw new IllegalStateException(failure);
  }
}
