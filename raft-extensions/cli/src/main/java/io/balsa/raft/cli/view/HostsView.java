package io.balsa.raft.cli.view;

import io.balsa.raft.RaftException;
import io.balsa.raft.cli.view.GroupView.Problem;
import io.balsa.raft.cli.view.GroupView.Replica;
import io.balsa.raft.core.Configurations;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeAddress;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.status.GroupSummary;
import io.balsa.raft.status.NodeStatus;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The groups of all hosts in {@code --nodes}, at one moment. A standalone node is a host, too. */
public final class HostsView {
  private static final int SHOWN_NAMES = 5;

  private final List<HostView> hosts;
  private final SortedMap<String, GroupView> groups = new TreeMap<>();

  private HostsView(List<HostView> hosts) {
    this.hosts = hosts;
    Map<String, List<Replica>> replicas = new TreeMap<>();
    Set<List<Object>> seen = new HashSet<>(); // two addresses may lead to the same host
    for (HostView host : hosts) {
      for (GroupSummary group : host.groups()) {
        Replica replica = new Replica(host.address(), group);
        if (seen.add(List.of(group.name(), group.node(), String.valueOf(replica.cluster())))) {
          replicas.computeIfAbsent(group.name(), name -> new ArrayList<>()).add(replica);
        }
      }
    }
    replicas.forEach((name, all) -> groups.put(name, new GroupView(name, all, hosts)));
  }

  /**
   * Asks the hosts at the same time.
   *
   * @param nodes each {@code host:port} or {@code id=host:port}
   * @throws RaftException if no host responds, or a host denies the permission
   */
  static HostsView read(
      List<String> nodes, Function<String, CompletableFuture<List<GroupSummary>>> groupsAt) {
    Map<String, HostView> hosts = new LinkedHashMap<>();
    List<String> asked = nodes;
    int before;
    do { // the wait for a silent host makes the other responses old
      before = asked.size();
      Map<String, CompletableFuture<List<GroupSummary>>> responses = new LinkedHashMap<>();
      asked.forEach(node -> responses.put(node, groupsAt.apply(node)));
      responses.forEach((node, response) -> hosts.put(node, await(node, response)));
      asked = asked.stream().filter(node -> hosts.get(node).responds()).toList();
    } while (asked.size() < before);
    if (asked.isEmpty()) {
      throw Failures.noResponse(hosts.values().stream().map(HostView::failure).toList());
    }
    return new HostsView(hosts.values().stream().map(h -> identified(h, hosts.values())).toList());
  }

  /** A host without groups reports no id, but the other hosts may have a member at its address. */
  private static HostView identified(HostView host, Collection<HostView> all) {
    if (host.id() != null) {
      return host;
    }
    NodeId id =
        members(all)
            .filter(host::is)
            .map(Member::id)
            .filter(member -> all.stream().noneMatch(other -> member.equals(other.id())))
            .findFirst()
            .orElse(null);
    return new HostView(id, host.address(), host.groups(), host.failure());
  }

  private static Stream<Member> members(Collection<HostView> hosts) {
    return hosts.stream()
        .flatMap(host -> host.groups().stream())
        .flatMap(group -> group.configuration().members().stream());
  }

  /** Returns the addresses that the groups have for a host. */
  public Set<String> addresses(NodeId host) {
    return groups().stream()
        .map(group -> Configurations.simple(group.configuration()).member(host))
        .filter(Objects::nonNull)
        .map(Member::address)
        .collect(Collectors.toSet());
  }

  private static HostView await(String node, CompletableFuture<List<GroupSummary>> response) {
    String address = address(node);
    NodeId given = givenId(node);
    try {
      List<GroupSummary> groups = response.join();
      return new HostView(groups.isEmpty() ? given : groups.get(0).node(), address, groups, null);
    } catch (CompletionException e) {
      RaftException failure = Failures.failure(e);
      if (Failures.isPermanent(failure)) {
        throw failure;
      }
      return new HostView(given, address, List.of(), failure);
    }
  }

  public List<HostView> hosts() {
    return hosts;
  }

  /** Returns the groups, sorted by name. */
  public Collection<GroupView> groups() {
    return groups.values();
  }

  /** Returns the name of the group if the hosts run exactly one, and otherwise null. */
  public String onlyGroup() {
    return groups.size() == 1 ? groups.firstKey() : null;
  }

  /** Returns a group, which has no replicas if no host runs it. */
  public GroupView group(String name) {
    return groups.getOrDefault(name, new GroupView(name, List.of(), hosts));
  }

  /** Returns a group, or throws if no host runs it. */
  public GroupView existingGroup(String name) {
    if (!groups.containsKey(name)) {
      throw new IllegalArgumentException(
          withFailures("there is no group " + name + ". " + describeGroups()));
    }
    return groups.get(name);
  }

  /** Returns a sentence with some names. */
  public String describeGroups() {
    if (groups.isEmpty()) {
      return "The hosts in --nodes run no group";
    }
    String names = groups.keySet().stream().limit(SHOWN_NAMES).collect(Collectors.joining(", "));
    int more = groups.size() - SHOWN_NAMES;
    return "The hosts in --nodes run "
        + (more > 0 ? names + " and " + more + " more (see balsa groups list)" : names);
  }

  /** Returns the reason for each host that does not respond. */
  public List<String> failures() {
    return hosts.stream().filter(h -> !h.responds()).map(h -> h.failure().getMessage()).toList();
  }

  private String withFailures(String text) {
    return Stream.concat(Stream.of(text), failures().stream()).collect(Collectors.joining("; "));
  }

  public List<Problem> problems() {
    return groups().stream().flatMap(group -> group.problems().stream()).toList();
  }

  List<String> warnings() {
    // A host that was replaced is easily left out of the command, although groups still need it.
    List<NodeId> unlisted =
        groups().stream().flatMap(g -> g.absentMembers().stream()).distinct().sorted().toList();
    Stream<String> incomplete =
        unlisted.isEmpty() || !failures().isEmpty()
            ? Stream.empty()
            : Stream.of("the members " + unlisted + " are not in --nodes");
    return Stream.concat(incomplete, groups().stream().flatMap(group -> group.warnings().stream()))
        .distinct()
        .toList();
  }

  public boolean isHealthy() {
    return !groups.isEmpty() && failures().isEmpty() && problems().isEmpty();
  }

  /** Returns a sentence about all groups. */
  String verdict() {
    long affected = groups().stream().filter(group -> !group.problems().isEmpty()).count();
    if (groups.isEmpty()) {
      return "No host runs a group.";
    } else if (affected > 0) {
      return "%d of %d groups %s a problem."
          .formatted(affected, groups.size(), affected == 1 ? "has" : "have");
    }
    return failures().isEmpty() ? "All groups work." : "Not all hosts respond.";
  }

  public boolean responds(NodeId id) {
    return hosts.stream().anyMatch(host -> host.responds() && id.equals(host.id()));
  }

  /** Returns the id of the first host that responds. */
  public NodeId first() {
    HostView first = hosts.stream().filter(HostView::responds).findFirst().orElseThrow();
    if (first.id() == null) {
      throw new IllegalArgumentException(
          first.address() + " runs no group, so its id is unknown. Write ID=HOST:PORT in --nodes");
    }
    return first.id();
  }

  /**
   * Returns whether all groups of a host stay available without it. The leaders know only the logs,
   * so all other voters of these groups must also respond, and be ready.
   */
  public NodeStatus.Check canStop(NodeId id) {
    if (!responds(id)) {
      if (failures().isEmpty()) {
        throw new IllegalArgumentException(
            "no host in --nodes runs a group as %s. Name all hosts in --nodes, as ID=HOST:PORT"
                .formatted(id));
      }
      return new NodeStatus.Check(false, String.join("; ", failures()));
    }
    String warning = "";
    for (GroupView group : groups()) {
      Replica own = group.replica(id);
      if (own != null && own.summary().health().has(NodeStatus.Condition.COMMAND_SKIPPED)) {
        warning = ". Group " + group.name() + ": " + own.summary().safeToStop().reason();
      }
      String obstacle = own == null ? null : group.obstacleToStop(own);
      if (obstacle != null) {
        return new NodeStatus.Check(false, withFailures("group " + group.name() + ": " + obstacle));
      }
    }
    return new NodeStatus.Check(
        true, "each group of this host has a majority without it" + warning);
  }

  /** Returns the address in an item of {@code --nodes}, or a stored one, which is not checked. */
  public static String address(String node) {
    return givenId(node) == null ? node : NodeAddress.parse(node).address();
  }

  /** Returns the id in an item of {@code --nodes}, or null. */
  static NodeId givenId(String node) {
    return node.contains("=") ? NodeAddress.parse(node).id() : null;
  }
}
