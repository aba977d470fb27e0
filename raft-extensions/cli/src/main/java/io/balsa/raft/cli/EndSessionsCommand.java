package io.balsa.raft.cli;

import io.balsa.raft.cli.output.ExitCode;
import io.balsa.raft.cli.output.Output;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Ends the sessions of a client. */
@Command(
    name = "end-sessions",
    description = {
      "Ends all sessions of a client that did not close them.",
      "The client loses its locks, and must open a new session."
    })
@NullMarked
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class EndSessionsCommand implements Callable<Integer> {
  @Mixin private Connection cluster;
  @Mixin private Output output;

  @Parameters(
      paramLabel = "CLIENT",
      description = "The owner as balsa status names it, for example \"node n1\".")
  private String client;

  @Override
  public Integer call() {
    cluster.request(admin -> admin.endSessions(client));
    output.print("all sessions of " + client + " have ended", Map.of("client", client));
    return ExitCode.OK;
  }
}
