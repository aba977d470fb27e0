package io.balsa.raft.cli;

import io.balsa.raft.cli.output.ExitCode;
import io.balsa.raft.cli.output.Output;
import io.balsa.raft.cli.view.GroupView;
import io.balsa.raft.cli.view.HostConnections;
import io.balsa.raft.cli.view.HostsView;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Changes all groups of a host. */
@Command(name = "hosts", description = "Replaces a host in all its groups.")
final class HostCommands {
  @Command(
      name = "replace",
      description = {
        "Moves each group of a host to another host. The old host may be down.",
        "Start the new host first, and name all hosts with --nodes.",
        "The exit code is 1 if a group did not move, or another host was absent. Then, or after an interruption, repeat the"
            + " command."
      })
  int replace(
      @Mixin Connection connection,
      @Mixin Output output,
      @Parameters(paramLabel = "OLD", description = "Id of the host to replace.") NodeId old,
      @Parameters(paramLabel = "NEW=HOST:PORT", description = "Id and address of the new host.")
          Member next)
      throws InterruptedException {
    if (connection.namedGroup() != null) {
      throw new IllegalArgumentException(
          "this command moves all groups: remove --group and BALSA_GROUP, or use balsa groups move");
    }
    try (HostConnections hosts = connection.openHosts()) {
      HostsView view = hosts.read();
      GroupMove move = new GroupMove(hosts, view, old, next);
      List<GroupView> groups = groupsOf(old, view);
      if (groups.isEmpty() && groupsOf(next.id(), view).isEmpty()) {
        throw new IllegalArgumentException(
            "%s is a member of no group. Check the id, and name all hosts with --nodes"
                .formatted(old));
      }
      SortedMap<String, String> failures = new MoveQueue(move, groups, output).run();
      String summary =
          "moved %d of %d groups from %s to %s"
              .formatted(groups.size() - failures.size(), groups.size(), old, next.id());
      List<String> unasked = unasked(view, old, next);
      output.print(
          summary + describe(failures) + describe(unasked, old),
          Map.of("moved", groups.size() - failures.size(), "failed", failures, "unasked", unasked));
      return failures.isEmpty() && unasked.isEmpty() ? ExitCode.OK : ExitCode.NO;
    }
  }

  /** The groups that cannot move come last, so that they keep no other group from moving. */
  private static List<GroupView> groupsOf(NodeId host, HostsView view) {
    return view.groups().stream()
        .map(GroupView::founded)
        .filter(group -> group.hasMember(host))
        .sorted(Comparator.comparing(g -> g.clusters().areSeveral() || !g.hasWorkingMajority()))
        .toList();
  }

  /** Returns the other members that have not reported their groups. */
  private static List<String> unasked(HostsView view, NodeId old, Member next) {
    return view.groups().stream()
        .flatMap(group -> group.founded().absentMembers().stream())
        .filter(id -> !id.equals(old) && !id.equals(next.id()))
        .map(NodeId::value)
        .distinct()
        .sorted()
        .toList();
  }

  private static String describe(SortedMap<String, String> failures) {
    return failures.isEmpty()
        ? ""
        : "\nnot moved: %s\nSolve the problems above, and repeat the command"
            .formatted(String.join(", ", failures.keySet()));
  }

  private static String describe(List<String> unasked, NodeId old) {
    return unasked.isEmpty()
        ? ""
        : ("\nwarning: the hosts %s do not respond, or are not in --nodes. They may run more"
                + " groups of %s. Repeat the command with them")
            .formatted(unasked, old);
  }
}
