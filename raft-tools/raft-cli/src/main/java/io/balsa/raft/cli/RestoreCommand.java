package io.balsa.raft.cli;

import io.balsa.raft.StorageException;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.storage.Backup;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Verifies a backup, and creates the first node of a new cluster from it. */
@Command(
    name = "restore",
    description = {
      "Verifies a backup and describes it.",
      "With --data, creates the first node of a new cluster with the state of the backup."
    })
final class RestoreCommand implements Callable<Integer> {
  @Mixin private Output output;
  @Mixin private OfflineCommand offline;

  @Parameters(
      paramLabel = "FILE",
      description = "The backup file, a named pipe, or - for standard input.")
  private Path file;

  @ArgGroup(exclusive = false, heading = "%nThe new node, all or none of these options:%n")
  private Target target;

  /** The options that name the new node. */
  static final class Target {
    @Option(
        names = "--data",
        required = true,
        paramLabel = "DIR",
        description = "Data directory of the new node; it must be empty or missing.")
    private Path directory;

    @Option(
        names = "--node",
        required = true,
        paramLabel = "ID",
        description = "Id of the new node.")
    private NodeId node;

    @Option(
        names = "--address",
        required = true,
        paramLabel = "HOST:PORT",
        description = "Address at which other nodes reach the new node.")
    private String address;
  }

  @Override
  public Integer call() throws IOException {
    boolean isStandard = file.toString().equals(BackupCommand.STANDARD);
    if (!isStandard && !BackupCommand.isStream(file)) {
      return restore(file);
    }
    Path copy = Files.createTempFile("balsa", ".backup"); // a backup is read twice
    try (InputStream in = isStandard ? System.in : Files.newInputStream(file)) {
      Files.copy(in, copy, StandardCopyOption.REPLACE_EXISTING);
      return restore(copy);
    } catch (StorageException e) {
      String source = isStandard ? "the standard input" : file.toString();
      throw new StorageException(e.getMessage().replace(copy.toString(), source), e);
    } finally {
      Files.delete(copy);
    }
  }

  private int restore(Path stored) throws IOException {
    Member first = target == null ? null : new Member(target.node, target.address);
    Backup backup = Backup.read(stored);
    if (first == null) {
      BackupCommand.show(file, backup, output);
      return ExitCode.OK;
    }
    Configuration members = backup.restore(target.directory, first);
    String cluster = String.valueOf(members.clusterId());
    output.print(
        """
        %s has the state of the backup. Its node is the only voter of the new cluster %s.
        1. Start %s with its usual command.
        2. Start the other nodes with their usual commands and without data of group %s.
           A single node needs an empty directory. A RaftHost keeps its directory, and deletes only this group.
        3. Add each of them: balsa members add ID=HOST:PORT --nodes %s --group %s\
        """
            .formatted(
                target.directory,
                cluster,
                first.id(),
                backup.group(),
                first.address(),
                backup.group()),
        Map.of(
            "directory",
            target.directory.toString(),
            "cluster",
            cluster,
            "node",
            target.node.value(),
            "address",
            target.address));
    return ExitCode.OK;
  }
}
