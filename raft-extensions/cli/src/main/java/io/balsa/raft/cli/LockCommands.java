package io.balsa.raft.cli;

import io.balsa.raft.NotExecutedException;
import io.balsa.raft.RaftException;
import io.balsa.raft.cli.output.ExitCode;
import io.balsa.raft.cli.output.Output;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.coordination.Coordination;
import io.balsa.raft.coordination.LockInfo;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows and revokes the grants of {@code raft-coordination}. */
@Command(name = "locks", description = "Lists the first 1,000 locks, permits and elections.")
final class LockCommands implements Runnable {
  @Mixin private Connection connection;
  @Mixin private Output output;

  @Option(
      names = "--prefix",
      defaultValue = "",
      description = "The beginning of the names, for example election/ or lock/order.")
  private String prefix;

  @Override
  public void run() {
    List<LockInfo> grants = list(connection, prefix);
    if (output.isJson()) {
      output.print("", Map.of("locks", grants.stream().map(LockCommands::values).toList()));
      return;
    }
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("NAME", "HOLDER", "TOKEN", "AGE", "WAITERS"));
    for (LockInfo grant : grants) {
      rows.add(
          List.of(
              grant.name(),
              grant.holder() + (grant.released() ? " (released)" : ""),
              Long.toString(grant.token()),
              format(grant.age()),
              Integer.toString(grant.waiters())));
    }
    output.table(rows);
  }

  private static List<LockInfo> list(Connection cluster, String prefix) {
    cluster.request(admin -> admin.status()); // explains wrong options and a missing leader
    try (RaftClient client = cluster.openClient();
        Coordination coordination = Coordination.connect(client)) {
      return coordination.locks(prefix).thenApply(List::copyOf).join();
    } catch (CompletionException e) { // a state machine without locks can respond in any way
      String reason = e.getCause() instanceof RaftException ? ": " + e.getCause().getMessage() : "";
      throw new NotExecutedException(
          "cannot list the locks" + reason + ". Check that the nodes have a CoordinationState");
    }
  }

  private static Map<String, ?> values(LockInfo grant) {
    return Map.of(
        "name", grant.name(),
        "holder", grant.holder(),
        "token", grant.token(),
        "ageMillis", grant.age().toMillis(),
        "waiters", grant.waiters(),
        "released", grant.released());
  }

  private static String format(Duration age) {
    return "%d:%02d:%02d".formatted(age.toHours(), age.toMinutesPart(), age.toSecondsPart());
  }

  @Command(
      name = "revoke",
      description = {
        "Takes a grant from its holder, and passes the lock on.",
        "The task of the holder may go on, so only its fencing token protects a resource."
      })
  int revoke(
      @Mixin Connection cluster,
      @Mixin Output out,
      @Parameters(paramLabel = "NAME", description = "The name as balsa locks shows it.")
          String name,
      @Parameters(paramLabel = "TOKEN", description = "The token of the grant.") long token) {
    // A cluster without locks must not get the command, which its state machine does not know.
    if (list(cluster, name).stream().noneMatch(grant -> grant.name().equals(name))) {
      throw new IllegalArgumentException(name + " has no holder. See balsa locks");
    }
    cluster.request(admin -> Coordination.revoke(admin, name, token));
    out.print("revoked " + name + " with token " + token, Map.of("name", name, "token", token));
    return ExitCode.OK;
  }
}
