package io.balsa.raft.cli;

import io.balsa.raft.RaftException;
import io.balsa.raft.cli.output.ExitCode;
import io.balsa.raft.cli.output.Output;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows and changes the members. Each change is one step, which either happens or not. */
@Command(name = "members", description = "Shows or changes the members of the cluster.")
final class MemberCommands implements Runnable {
  @Mixin private Connection connection;
  @Mixin private Output output;

  /** Shows the members. */
  @Override
  public void run() {
    show(connection, output);
  }

  private static void show(Connection connection, Output output) {
    Configuration members = ClusterReader.read(connection).configuration();
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("NODE", "ROLE", "PRIORITY", "ADDRESS"));
    for (Member member : members.members()) {
      String role = role(members, member);
      if (output.isJson()) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("id", member.id().value());
        json.put("role", role);
        json.put("priority", member.priority());
        json.put("address", member.address());
        output.print("", json);
      }
      rows.add(
          List.of(
              member.id().value(), role, Integer.toString(member.priority()), member.address()));
    }
    if (!output.isJson()) {
      output.table(rows);
    }
  }

  private static String role(Configuration members, Member member) {
    if (members.voters().contains(member)) {
      return "voter";
    } else if (members.isRejoining(member.id())) {
      return "rejoining";
    }
    return members.outgoing().contains(member) ? "leaving" : "learner";
  }

  @Command(
      name = "add",
      description = {
        "Adds a voter, or changes the address of a member.",
        "First start the new node empty, with a member list that names it and the current members.",
        "Afterwards, update the member list of all nodes."
      })
  int add(
      @Mixin Connection cluster,
      @Mixin Output out,
      @Parameters(paramLabel = "ID=HOST:PORT", description = "Id and address of the node.")
          Member member,
      @Option(names = "--learner", description = "The node gets the log, but does not vote.")
          boolean learner) {
    return change(cluster, out, c -> learner ? c.withLearner(member) : c.withVoter(member));
  }

  @Command(name = "remove", description = "Removes a member. Stop its process afterwards.")
  int remove(
      @Mixin Connection cluster,
      @Mixin Output out,
      @Parameters(paramLabel = "ID", description = "Id of the member.") NodeId id) {
    return change(cluster, out, c -> c.without(id));
  }

  @Command(name = "replace", description = "Replaces a member by a new node with the same role.")
  int replace(
      @Mixin Connection cluster,
      @Mixin Output out,
      @Parameters(paramLabel = "OLD", description = "Id of the member to remove.") NodeId old,
      @Parameters(paramLabel = "ID=HOST:PORT", description = "Id and address of the new node.")
          Member member) {
    return change(
        cluster,
        out,
        c ->
            c.isVoter(old) || c.isRejoining(old)
                ? c.without(old).withVoter(member)
                : c.without(old).withLearner(member));
  }

  @Command(name = "priority", description = "Sets the leadership priority of a member.")
  int priority(
      @Mixin Connection cluster,
      @Mixin Output out,
      @Parameters(paramLabel = "ID", description = "Id of the member.") NodeId id,
      @Parameters(
              paramLabel = "PRIORITY",
              description = "Priority from 0 to 100. It is 0 until you set it.")
          int priority) {
    return change(cluster, out, c -> c.withPriority(id.value(), priority));
  }

  private static int change(
      Connection connection, Output output, UnaryOperator<Configuration> change) {
    connection.request(admin -> admin.changeConfiguration(change));
    try {
      show(connection, output);
    } catch (RaftException e) { // for example, the removed node has stopped
      output.print("the members are changed. " + e.getMessage(), Map.of("changed", true));
    }
    return ExitCode.OK;
  }
}
