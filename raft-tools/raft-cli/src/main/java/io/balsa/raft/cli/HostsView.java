package io.balsa.raft.cli;

import io.balsa.raft.GroupSummary;
import io.balsa.raft.NodeStatus;
import io.balsa.raft.RaftException;
import io.balsa.raft.RaftHost;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.Role;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The groups of all hosts in {@code --nodes}, at one moment. */
final class HostsView {
  /** The problems of a host mostly have one cause, so the text shows only some. */
  private static final int SHOWN_PROBLEMS = 3;

  /** The groups of the hosts that respond, by address. */
  private final Map<String, List<GroupSummary>> hosts = new LinkedHashMap<>();

  /** The failures of the other hosts, by address. */
  private final Map<String, String> unreachable = new LinkedHashMap<>();

  private HostsView() {}

  /**
   * Returns the groups of the hosts after a request for a single group has failed.
   *
   * @param failure thrown again if the user has named an ordinary group, or the nodes are no hosts
   */
  static HostsView readInstead(RaftException failure, Connection connection) {
    boolean mayBeHosts =
        connection.group().equals(RaftHost.HOSTS)
            || connection.hasDefaultGroup() && Connection.lacksGroup(failure.getMessage());
    HostsView view = mayBeHosts ? read(connection) : null;
    if (view == null) {
      throw failure;
    }
    return view;
  }

  /** Returns null if no node in {@code --nodes} responds as a host. */
  static HostsView read(Connection connection) {
    return read(connection.nodes(), connection::groups);
  }

  static HostsView read(List<String> addresses, Function<String, List<GroupSummary>> groupsAt) {
    HostsView view = new HostsView();
    List<String> asked = addresses;
    asked.forEach(address -> view.ask(groupsAt, address));
    while (view.hosts.size() < asked.stream().distinct().count()) {
      // The wait for a silent host has made the earlier responses old.
      asked = List.copyOf(view.hosts.keySet());
      asked.forEach(address -> view.ask(groupsAt, address));
    }
    return view.hosts.isEmpty() ? null : view;
  }

  private void ask(Function<String, List<GroupSummary>> groupsAt, String address) {
    try {
      hosts.put(address, groupsAt.apply(address));
    } catch (CompletionException e) {
      if (!(e.getCause() instanceof RaftException failure)) {
        throw e;
      } else if (Connection.isPermanent(failure)) {
        throw failure;
      }
      String reason = failure.getMessage();
      hosts.remove(address);
      unreachable.put(
          address,
          Connection.lacksGroup(reason) ? address + ": this host has started no group" : reason);
    }
  }

  boolean isHealthy() {
    return unreachable.isEmpty() && hosts.values().stream().allMatch(g -> problems(g).isEmpty());
  }

  private static List<GroupSummary> problems(List<GroupSummary> groups) {
    return groups.stream().filter(group -> !group.problem().isEmpty()).toList();
  }

  /** Returns the id of the first host that responds. */
  NodeId first() {
    return all()
        .map(GroupSummary::node)
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("no host in --nodes runs a group"));
  }

  /**
   * Returns whether all groups of a host stay available without it. The leaders know only the logs,
   * so all other voters of these groups must also respond, and be ready.
   */
  NodeStatus.Check canStop(NodeId id) {
    List<GroupSummary> own = all().filter(group -> group.node().equals(id)).toList();
    if (own.isEmpty() && unreachable.isEmpty()) {
      throw new IllegalArgumentException(
          "no host in --nodes runs a group as " + id + ". Name the addresses of all hosts");
    }
    Map<String, List<GroupSummary>> voters = votersByGroup();
    for (GroupSummary group : own) {
      String obstacle = obstacle(group, voters.getOrDefault(group.name(), List.of()));
      if (obstacle != null) {
        return refusal(Stream.of("group " + group.name() + ": " + obstacle));
      }
    }
    return own.isEmpty()
        ? refusal(Stream.empty())
        : new NodeStatus.Check(true, "each group of this host has a majority without it");
  }

  private NodeStatus.Check refusal(Stream<String> reason) {
    return new NodeStatus.Check(
        false,
        Stream.concat(reason, unreachable.values().stream()).collect(Collectors.joining("; ")));
  }

  /** Returns why a group needs one of its nodes, or null. */
  private static String obstacle(GroupSummary own, List<GroupSummary> voters) {
    if (own.role() == Role.STOPPED) {
      return null;
    } else if (!own.safeToStop().ok()) {
      return own.safeToStop().reason();
    }
    for (GroupSummary voter : voters) {
      if (!voter.ready().ok() && !voter.node().equals(own.node())) {
        return voter.node() + " is not ready: " + voter.problem();
      }
    }
    return voters.size() < own.configuration().voters().size()
        ? "it has %d voters, but only %d of them run on the hosts in --nodes"
            .formatted(own.configuration().voters().size(), voters.size())
        : null;
  }

  private Stream<GroupSummary> all() {
    return hosts.values().stream().flatMap(List::stream);
  }

  private Map<String, List<GroupSummary>> votersByGroup() {
    Set<List<Object>> seen = new HashSet<>(); // two addresses may lead to the same host
    return all()
        .filter(
            group ->
                group.configuration().isVoter(group.node())
                    && seen.add(List.of(group.name(), group.node())))
        .collect(Collectors.groupingBy(GroupSummary::name));
  }

  /** A host that was replaced is easily left out of the command, although groups still need it. */
  private List<String> warnings(List<GroupSummary> groups, Map<String, List<GroupSummary>> voters) {
    long incomplete =
        groups.stream()
            .filter(
                group ->
                    voters.getOrDefault(group.name(), List.of()).size()
                        < group.configuration().voters().size())
            .count();
    String missing =
        incomplete > 0 && isHealthy()
            ? "voters of " + incomplete + " groups are on hosts that are not in --nodes"
            : "";
    return Stream.concat(Stream.of(missing), groups.stream().map(group -> group.health().warning()))
        .filter(warning -> !warning.isEmpty())
        .distinct()
        .toList();
  }

  void print(Output output) {
    List<List<String>> table = new ArrayList<>();
    table.add(List.of("HOST", "GROUPS", "LEADS", "AT REST", "PROBLEMS", "ADDRESS"));
    List<String> lines = new ArrayList<>(unreachable.values());
    List<Object> json = new ArrayList<>();
    Map<String, List<GroupSummary>> voters = votersByGroup();
    hosts.forEach(
        (address, groups) -> {
          String id = groups.isEmpty() ? "-" : groups.get(0).node().value();
          long leads = groups.stream().filter(group -> group.role() == Role.LEADER).count();
          long resting = groups.stream().filter(GroupSummary::isResting).count();
          List<GroupSummary> problems = problems(groups);
          table.add(
              List.of(
                  id, "" + groups.size(), "" + leads, "" + resting, "" + problems.size(), address));
          lines.addAll(describe(id, problems));
          List<String> warnings = warnings(groups, voters);
          warnings.stream()
              .limit(SHOWN_PROBLEMS)
              .forEach(warning -> lines.add("warning: " + id + ": " + warning));
          Map<String, String> byGroup = new LinkedHashMap<>();
          problems.forEach(group -> byGroup.put(group.name(), group.problem()));
          json.add(new Host(id, address, groups.size(), leads, resting, byGroup, warnings));
        });
    if (output.isJson()) {
      output.print("", Map.of("hosts", json, "unreachable", unreachable));
      return;
    }
    output.table(table);
    output.print(
        isHealthy() ? "\nAll groups work." : "\nThere are problems. For details, add --group NAME.",
        Map.of());
    lines.forEach(line -> output.print("- " + line, Map.of()));
  }

  /** A host in the JSON output. */
  private record Host(
      String id,
      String address,
      int groups,
      long leads,
      long resting,
      Map<String, String> problems,
      List<String> warnings) {}

  private static List<String> describe(String host, List<GroupSummary> problems) {
    List<String> lines = new ArrayList<>();
    problems.stream()
        .limit(SHOWN_PROBLEMS)
        .forEach(group -> lines.add(group.name() + " on " + host + ": " + group.problem()));
    if (problems.size() > SHOWN_PROBLEMS) {
      lines.add(
          "%d more on %s. The option --json lists all"
              .formatted(problems.size() - SHOWN_PROBLEMS, host));
    }
    return lines;
  }
}
