package io.balsa.raft.cli.output;

import io.balsa.raft.NotExecutedException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Asks the user before a command deletes data of a group. */
public final class Confirmation {
  @Option(names = "--yes", description = "Do not ask for a confirmation.")
  private boolean yes;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec command;

  /** Describes the effect, and throws unless the user types the name of the group. */
  public void require(String effect, String group) throws IOException {
    if (yes) {
      return;
    }
    PrintWriter err = command.commandLine().getErr();
    err.printf("%s%nType the name of the group (%s) to continue: ", effect, group).flush();
    String typed =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).readLine();
    if (typed == null || !typed.strip().equals(group)) {
      throw new NotExecutedException(
          "not confirmed: type the name " + group + ", or add --yes. Nothing was changed");
    }
  }
}
