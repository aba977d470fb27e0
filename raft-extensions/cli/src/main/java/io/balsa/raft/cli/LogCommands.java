package io.balsa.raft.cli;

import io.balsa.raft.StorageException;
import io.balsa.raft.cli.offline.DirectoryPrinter;
import io.balsa.raft.cli.output.FactPrinter;
import io.balsa.raft.storage.internal.Inspection;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** Reads the data directory of a stopped node. */
@Command(
    name = "log",
    description = "Verifies and shows the data directory of a stopped node. Changes nothing.",
    exitCodeList = {
      "0:the directory is valid",
      "1:a file is corrupt or missing",
      "2:the arguments are invalid",
      "3:the directory is not readable: it is in use, has no data, or has a newer format"
    })
final class LogCommands implements Runnable {
  @ParentCommand private Balsa balsa;
  @Spec private CommandSpec command;

  @Override
  public void run() {
    throw new ParameterException(
        command.commandLine(), "Missing command: verify, show or snapshot");
  }

  /** The directory and the form of the output. */
  static final class Target {
    @Parameters(paramLabel = "DIR", description = "Data directory of the node.")
    private Path directory;

    @Option(names = "--json", description = "Print JSON, one object in each line.")
    private boolean json;
  }

  @Command(name = "verify", description = "Checks each byte of the log and the latest snapshot.")
  int verify(@Mixin OfflineCommand offline, @Mixin Target target) {
    return run(offline, target, DirectoryPrinter::printDirectory);
  }

  @Command(name = "snapshot", description = "Shows the latest snapshot and its members.")
  int snapshot(@Mixin OfflineCommand offline, @Mixin Target target) {
    return run(offline, target, DirectoryPrinter::printSnapshots);
  }

  @Command(name = "show", description = "Lists the entries of the log.")
  int show(
      @Mixin OfflineCommand offline,
      @Mixin Target target,
      @Option(
              names = "--from",
              paramLabel = "INDEX",
              defaultValue = "1",
              description = "Index of the first entry to list.")
          long from,
      @Option(
              names = "--to",
              paramLabel = "INDEX",
              defaultValue = "" + Long.MAX_VALUE,
              showDefaultValue = CommandLine.Help.Visibility.NEVER,
              description = "Index of the last entry to list.")
          long to,
      @Option(
              names = "--payload",
              description =
                  "Also show the data, which can contain secrets: text, and other bytes as \\xNN.")
          boolean payload) {
    return run(offline, target, printer -> printer.printEntries(from, to, payload));
  }

  /** Prints a part of the content. */
  private interface Part {
    void print(DirectoryPrinter printer) throws IOException;
  }

  private int run(OfflineCommand offline, Target target, Part part) {
    FactPrinter out = new FactPrinter(balsa.out, target.json);
    try (Inspection inspection = Inspection.open(target.directory)) {
      DirectoryPrinter printer =
          new DirectoryPrinter(target.directory, inspection, offline.group(), out);
      part.print(printer);
      return printer.printResult() ? 0 : 1;
    } catch (IOException e) {
      balsa.err.println(e instanceof StorageException ? e.getMessage() : e.toString());
      return 3;
    }
  }
}
