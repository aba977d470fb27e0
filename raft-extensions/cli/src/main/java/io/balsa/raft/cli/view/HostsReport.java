package io.balsa.raft.cli.view;

import io.balsa.raft.cli.output.Output;
import io.balsa.raft.cli.view.GroupView.Problem;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.Role;
import io.balsa.raft.status.GroupSummary;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/** Describes hosts and their groups, as text and as objects that become JSON. */
public final class HostsReport {
  /** The problems of a host mostly have one cause, so the text shows only some. */
  private static final int SHOWN_PROBLEMS = 3;

  private static final int SHOWN_WARNINGS = 10;

  /** A line of the table of hosts. The failure is null if the host responds. */
  private record Host(
      String id,
      String address,
      int groups,
      long leads,
      long quiescent,
      long problems,
      String failure) {}

  /** A line of the table of groups. */
  public record Group(
      String name, String leader, List<String> members, String state, List<String> problems) {
    public static Group of(GroupView group) {
      NodeId leader = group.leader();
      return new Group(
          group.name(),
          leader == null ? null : leader.value(),
          group.configuration().members().stream().map(Member::id).map(NodeId::value).toList(),
          group.state(),
          group.problems().stream().map(Problem::toString).toList());
    }
  }

  private final HostsView view;
  private final List<Problem> problems;

  public HostsReport(HostsView view) {
    this.view = view;
    problems = view.problems();
  }

  private List<Host> hosts() {
    return view.hosts().stream()
        .map(host ->
            new Host(
                host.id() == null ? null : host.name(),
                host.address(),
                host.groups().size(),
                host.groups().stream().filter(group -> group.role() == Role.LEADER).count(),
                host.groups().stream().filter(GroupSummary::isQuiescent).count(),
                problems.stream().filter(problem -> host.name().equals(problem.host())).count(),
                host.responds() ? null : host.failure().getMessage()))
        .toList();
  }

  public Map<String, Object> json() {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("verdict", view.verdict());
    json.put(
        "conditions", problems.stream().flatMap(p -> p.conditions().stream()).distinct().toList());
    json.put("hosts", hosts());
    json.put("problems", problems);
    json.put("warnings", view.warnings());
    return json;
  }

  public void print(Output output) {
    if (output.isJson()) {
      output.print("", json());
      return;
    }
    List<List<String>> table = new ArrayList<>();
    table.add(List.of("HOST", "GROUPS", "LEADS", "QUIESCENT", "PROBLEMS", "ADDRESS"));
    hosts().forEach(host -> table.add(row(host)));
    output.table(table);
    String nextStep = problems.isEmpty() ? "" : " For details, add --group NAME.";
    output.print("\n" + view.verdict() + nextStep, Map.of());
    lines().forEach(line -> output.print("- " + line, Map.of()));
  }

  private static List<String> row(Host host) {
    String id = Objects.toString(host.id, "-");
    return host.failure != null
        ? List.of(id, "-", "-", "-", "NO RESPONSE", host.address)
        : List.of(
            id,
            Integer.toString(host.groups),
            Long.toString(host.leads),
            Long.toString(host.quiescent),
            Long.toString(host.problems),
            host.address);
  }

  private List<String> lines() {
    List<String> lines = new ArrayList<>(view.failures());
    problems.stream()
        .collect(Collectors.groupingBy(HostsReport::kind, LinkedHashMap::new, Collectors.toList()))
        .forEach((kind, all) -> addSome(all, SHOWN_PROBLEMS, kind, lines));
    List<String> warnings = view.warnings().stream().map(text -> "warning: " + text).toList();
    addSome(warnings, SHOWN_WARNINGS, "warnings", lines);
    return lines;
  }

  private static String kind(Problem problem) {
    return problem.host() == null ? "with " + problem.conditions().get(0) : "on " + problem.host();
  }

  private static void addSome(List<?> all, int limit, String kind, List<String> lines) {
    all.stream().limit(limit).forEach(item -> lines.add(item.toString()));
    if (all.size() > limit) {
      lines.add("%d more %s. The option --json lists all".formatted(all.size() - limit, kind));
    }
  }
}
