package io.balsa.raft.examples.common;

import com.sun.net.httpserver.HttpServer;
import io.balsa.raft.RaftNode;
import io.balsa.raft.StateMachine;
import io.balsa.raft.StorageException;
import io.balsa.raft.model.Member;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.transport.netty.NettyTransport;
import java.io.IOException;
import java.io.InputStream;
import java.net.BindException;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.LongSupplier;
import picocli.CommandLine;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The options and the life cycle of node processes.
 *
 * <ul>
 *   <li>The process prints "ready" once the node serves clients.
 *   <li>It shuts down in order when its standard input ends, or on SIGTERM. So it never outlives
 *       the process that started it.
 * </ul>
 */
@Command(
    mixinStandardHelpOptions = true,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:orderly shutdown",
      "1:internal error",
      "2:invalid arguments",
      "3:the data directory belongs to another node, is in use, or is corrupt",
      "4:cannot listen: a port is in use, or the address does not belong to this machine"
    })
public final class NodeOptions {
  public static final String READY = "ready";

  @Option(names = "--id", required = true, description = "Id of this node.")
  private String id;

  /** How a node without a log finds its membership. */
  static final class Membership {
    @Option(
        names = "--members",
        required = true,
        paramLabel = "ID=HOST:PORT,...",
        description = "Initial members of a new cluster. Use the same list on all of them.")
    private List<String> members;

    @Option(
        names = "--join",
        required = true,
        paramLabel = "HOST:PORT",
        description =
            "Address of this node. The node waits until you add it to an existing cluster.")
    private String join;
  }

  @ArgGroup(multiplicity = "1")
  private Membership membership;

  @Option(
      names = "--bootstrap-until",
      paramLabel = "YYYY-MM-DD",
      description =
          "Last day, in UTC, on which empty members may create a new cluster. Not needed on"
              + " localhost.")
  private LocalDate bootstrapUntil;

  @Option(
      names = "--data",
      required = true,
      paramLabel = "DIR",
      description = "Data directory, created if necessary.")
  private Path data;

  @Option(
      names = "--http",
      required = true,
      paramLabel = "PORT",
      description = "Port for HTTP clients, on the loopback interface.")
  private int httpPort;

  @Option(
      names = "--election-timeout",
      paramLabel = "MS",
      defaultValue = "1000",
      description = "Election timeout in milliseconds (default: ${DEFAULT-VALUE}).")
  private long electionTimeout;

  private NodeOptions() {}

  /** Runs the main program of a node, and exits with an error code if it fails. */
  public static void execute(Callable<Integer> program, String... args) {
    CommandLine line = new CommandLine(program);
    line.setExecutionExceptionHandler((e, command, parsed) -> fail(command.getCommandName(), e));
    int code = line.execute(args);
    if (code != ExitCode.OK) {
      System.exit(code);
    }
  }

  private static int fail(String program, Exception e) {
    if (e instanceof IllegalArgumentException) {
      return fail(ExitCode.USAGE, program, e);
    } else if (e instanceof StorageException) {
      return fail(ExitCode.STORAGE, program, e);
    } else if (e instanceof BindException
        || e.getCause() instanceof BindException
        || e.getCause() instanceof UnknownHostException) {
      return fail(ExitCode.BIND_FAILED, program, e);
    }
    e.printStackTrace();
    return ExitCode.FAILED;
  }

  private static int fail(int code, String program, Exception e) {
    System.err.println(program + ": " + e.getMessage());
    return code;
  }

  /**
   * Runs the node until its standard input ends.
   *
   * @param version the version of the state machine
   * @param value creates the source of the state machine's value in the node's status
   * @param endpoint creates the handler of HTTP requests
   */
  public <M extends StateMachine> int run(
      M stateMachine,
      int version,
      Function<RaftNode<M>, LongSupplier> value,
      Function<RaftNode<M>, HttpService.Endpoint> endpoint)
      throws IOException {
    String address = address();
    HttpServer server = HttpService.bind(httpPort);
    RaftNode.Builder<M> builder = RaftNode.builder(id, stateMachine);
    if (bootstrapUntil != null) {
      builder.bootstrapUntil(bootstrapUntil);
    }
    RaftNode<M> node =
        (membership.join == null
                ? builder.members(membership.members)
                : builder.joinExistingCluster(address))
            .version(version)
            .storage(FileStorage.open(data))
            .transport(NettyTransport.insecure(address))
            .electionTimeout(Duration.ofMillis(electionTimeout))
            .retainedLog(0) // only so that the demonstration can compact a short log
            .start();
    HttpService.Endpoint requests = endpoint.apply(node);
    HttpService http = HttpService.start(server, node, value.apply(node), requests);
    Runtime.getRuntime().addShutdownHook(new Thread(() -> close(requests, node, http), "close"));
    System.out.println(READY);
    awaitEndOf(System.in);
    System.exit(ExitCode.OK); // the hook closes the node
    return ExitCode.OK;
  }

  /** Returns the address of this node, from {@code --join} or {@code --members}. */
  private String address() {
    if (membership.join != null) {
      return membership.join;
    }
    return Member.parseAll(membership.members).stream()
        .filter(member -> member.id().value().equals(id))
        .map(Member::address)
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "node " + id + " is not in --members " + String.join(", ", membership.members)));
  }

  private static void close(HttpService.Endpoint requests, RaftNode<?> node, HttpService http) {
    requests.close();
    node.close(); // before the server, so that pending HTTP requests get a response
    http.close();
  }

  private static void awaitEndOf(InputStream in) throws IOException {
    byte[] ignored = new byte[64];
    while (in.read(ignored) >= 0) {
      continue;
    }
  }
}
