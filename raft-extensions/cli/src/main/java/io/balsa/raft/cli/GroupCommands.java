package io.balsa.raft.cli;

import io.balsa.raft.cli.output.ExitCode;
import io.balsa.raft.cli.output.Output;
import io.balsa.raft.cli.view.GroupView;
import io.balsa.raft.cli.view.HostConnections;
import io.balsa.raft.cli.view.HostsReport;
import io.balsa.raft.cli.view.HostsView;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** Lists and changes the groups of hosts. */
@Command(
    name = "groups",
    description = "Lists, moves, deletes and repairs the groups of hosts.",
    subcommands = {DeleteGroupCommand.class, RebuildCommand.class})
final class GroupCommands {
  @ParentCommand private Balsa balsa;

  @Command(
      name = "list",
      description = {
        "Lists the groups of all hosts in --nodes.",
        "The exit code is 1 if a host does not respond, because groups may be missing then."
      })
  int list(@Mixin Connection connection, @Mixin Output output) {
    HostsView view = connection.readHosts();
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("GROUP", "LEADER", "MEMBERS", "STATE"));
    for (GroupView each : view.groups()) {
      HostsReport.Group group = HostsReport.Group.of(each);
      if (output.isJson()) {
        output.printJson(group);
      }
      String members = group.members().isEmpty() ? "-" : String.join(",", group.members());
      rows.add(
          List.of(group.name(), Objects.toString(group.leader(), "-"), members, group.state()));
    }
    if (!output.isJson()) {
      output.table(rows);
    }
    view.failures().forEach(failure -> balsa.err.println("groups may be missing: " + failure));
    return view.failures().isEmpty() ? ExitCode.OK : ExitCode.NO;
  }

  @Command(
      name = "move",
      description = {
        "Moves a member of a group to another host, with its role and priority.",
        "The new host starts the group automatically, and the old host deletes its replica."
      })
  int move(
      @Mixin Connection connection,
      @Mixin Output output,
      @Parameters(paramLabel = "GROUP", description = "Name of the group.") String group,
      @Parameters(paramLabel = "FROM", description = "Id of the old host.") NodeId from,
      @Parameters(paramLabel = "TO=HOST:PORT", description = "Id and address of the new host.")
          Member to)
      throws InterruptedException {
    try (HostConnections hosts = connection.openHosts()) {
      HostsView view = hosts.read();
      new GroupMove(hosts, view, from, to).move(view.existingGroup(group));
    }
    output.print(
        "group %s runs on %s, and not on %s".formatted(group, to.id(), from),
        Map.of("group", group, "moved", true));
    return ExitCode.OK;
  }
}
