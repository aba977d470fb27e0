package io.balsa.raft.cli;

import io.balsa.raft.cli.offline.ClusterRecovery;
import io.balsa.raft.cli.output.FactPrinter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** Recovers a cluster that has lost the majority of its voters forever. */
@Command(
    name = "recover",
    description = {
      "Recovers a cluster after a majority of the voters is permanently lost.",
      "Without --take, compares the directories of the remaining nodes and changes nothing."
    },
    exitCodeList = {
      "0:success",
      "1:a directory is in use, corrupt or not readable, or has no log",
      "2:the arguments are invalid, or another directory has a more up-to-date log",
      "3:not confirmed; nothing was changed"
    })
final class RecoverCommand implements Callable<Integer> {
  @ParentCommand private Balsa balsa;
  @Mixin private OfflineCommand offline;
  @Spec private CommandSpec command;

  @Parameters(
      paramLabel = "DIR",
      arity = "0..*",
      description = "Data directories of the remaining nodes.")
  private List<Path> directories = List.of();

  @Option(
      names = "--take",
      paramLabel = "DIR",
      description = "Make the node of this directory the only voter of a new cluster.")
  private Path take;

  @Option(
      names = "--address",
      paramLabel = "HOST:PORT",
      description = "New address of this node (default: its current address).")
  private String address;

  @Option(names = "--accept-data-loss", description = "Do not ask for a confirmation.")
  private boolean confirmed;

  @Option(
      names = "--json",
      description = "Print JSON, one object in each line, and all other text to stderr.")
  private boolean json;

  @Override
  public Integer call() {
    List<Path> all = new ArrayList<>(directories);
    if (take != null) {
      all.add(take);
    } else if (all.isEmpty() || address != null || confirmed) {
      throw invalid(
          all.isEmpty()
              ? "the command needs the data directory of a node as an argument"
              : "--address and --accept-data-loss need --take DIR");
    }
    FactPrinter facts = new FactPrinter(balsa.out, json);
    ClusterRecovery recovery =
        new ClusterRecovery(
            all, offline.group(), facts, balsa.err, ClusterRecovery.Context.system());
    try {
      return take == null ? recovery.compare() : recovery.take(take, address, confirmed);
    } catch (IllegalArgumentException e) {
      throw invalid(e.getMessage());
    }
  }

  private ParameterException invalid(String message) {
    return new ParameterException(command.commandLine(), message);
  }
}
