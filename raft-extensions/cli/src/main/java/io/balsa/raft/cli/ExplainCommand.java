package io.balsa.raft.cli;

import io.balsa.raft.RaftException;
import io.balsa.raft.cli.explain.ClusterHistory;
import io.balsa.raft.cli.explain.Explanation;
import io.balsa.raft.cli.explain.LeaderChange;
import io.balsa.raft.cli.explain.MemberState;
import io.balsa.raft.cli.explain.SlowRequest;
import io.balsa.raft.cli.output.ExitCode;
import io.balsa.raft.cli.output.Output;
import io.balsa.raft.cli.view.ClusterView;
import io.balsa.raft.cli.view.HostConnections;
import io.balsa.raft.cli.view.HostsReport;
import io.balsa.raft.cli.view.HostsView;
import io.balsa.raft.cli.view.LeaderChangeFinder;
import io.balsa.raft.model.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Answers why something happened in the cluster. */
@Command(
    name = "explain",
    description = {
      "Explains why the leader changed, why requests were slow or have an unknown outcome, and why"
          + " a node is behind.",
      "Without an option, explains the latest leader change, the latest slow requests, and"
          + " each node that is behind. Says first if there is no leader.",
      "For hosts with several groups, shows a summary, and explains some groups with a problem or a"
          + " recent leader change.",
      "Joins the events of all nodes by term and index, so the clocks of the nodes may differ."
    })
final class ExplainCommand implements Callable<Integer> {
  private static final int SHOWN_GROUPS = 5;

  @Mixin private Connection connection;
  @Mixin private Output output;
  @ArgGroup private Question question;

  /** What the user wants to know, at most one of these. */
  static final class Question {
    @Option(names = "--term", description = "Explain how the leader of this term was elected.")
    private Long term;

    @Option(
        names = "--index",
        description = "Explain the slow or unfinished command at this index of the log.")
    private Long index;

    @Option(
        names = "--node",
        paramLabel = "ID",
        description = "Explain why this node is behind, or what it is missing.")
    private NodeId node;
  }

  @Override
  public Integer call() {
    HostsView hosts = question == null ? connection.overview() : null;
    if (hosts == null) {
      ClusterView cluster = ClusterReader.read(connection);
      print(connection.group(), answer(cluster));
    } else {
      explainGroups(hosts);
    }
    return ExitCode.OK;
  }

  private void explainGroups(HostsView view) {
    new HostsReport(view).print(output);
    Set<String> groups = new LinkedHashSet<>();
    view.problems().forEach(problem -> groups.add(problem.group()));
    try (HostConnections hosts = connection.openHosts()) {
      groups.addAll(LeaderChangeFinder.find(hosts, view));
    }
    groups.stream().limit(SHOWN_GROUPS).forEach(this::explainGroup);
    int more = Math.max(0, groups.size() - SHOWN_GROUPS);
    String none = groups.isEmpty() ? "No group" : "No other group";
    output.print(
        "\n%s has a problem or a leader change in the last hour. To explain a group, add --group NAME."
            .formatted(more > 0 ? "Each of " + more + " more groups" : none),
        Map.of("moreGroups", more));
  }

  private void explainGroup(String group) {
    if (!output.isJson()) {
      output.print("\n== group " + group, Map.of());
    }
    try {
      print(group, answer(ClusterReader.inspect(connection, group)));
    } catch (RaftException e) { // for example, the group has started on no host
      print(group, List.of(new Explanation(e.getMessage(), List.of())));
    }
  }

  private void print(String group, List<Explanation> explanations) {
    for (int i = 0; i < explanations.size(); i++) {
      Explanation explanation = explanations.get(i);
      StringBuilder text = new StringBuilder(i == 0 ? "" : "\n").append(explanation.answer());
      explanation
          .evidence()
          .forEach(e -> text.append("\n  %s  %s  %s".formatted(e.time(), e.node(), e.text())));
      Map<String, Object> json = new TreeMap<>(json(explanation));
      json.put("group", group);
      output.print(text.toString(), json);
    }
  }

  static Map<String, Object> json(Explanation explanation) {
    return Map.of(
        "answer",
        explanation.answer(),
        "evidence",
        explanation.evidence().stream()
            .map(e ->
                Map.of("time", e.time().toString(), "node", e.node().value(), "text", e.text()))
            .toList());
  }

  private List<Explanation> answer(ClusterView cluster) {
    ClusterHistory history = cluster.history();
    if (question == null) {
      return latest(cluster, history);
    } else if (question.term != null) {
      return List.of(leader(history, question.term));
    } else if (question.index != null) {
      return List.of(SlowRequest.atIndex(history, question.index));
    }
    cluster.requireMember(question.node);
    return List.of(MemberState.explain(history, question.node));
  }

  private static Explanation leader(ClusterHistory history, long term) {
    NavigableMap<Long, NodeId> leaders = history.leaders();
    if (!leaders.containsKey(term)) {
      throw new IllegalArgumentException(
          "the events show no leader in term %d. They show leaders in the terms %s"
              .formatted(term, leaders.keySet()));
    }
    return LeaderChange.explain(history, term);
  }

  private static List<Explanation> latest(ClusterView cluster, ClusterHistory history) {
    List<Explanation> all = new ArrayList<>();
    if (cluster.leaderId() == null || cluster.clusters().areSeveral()) {
      String verdict = cluster.verdict();
      all.add(
          new Explanation(
              Character.toUpperCase(verdict.charAt(0)) + verdict.substring(1) + ".", List.of()));
    }
    if (!history.leaders().isEmpty()) {
      all.add(LeaderChange.explain(history, history.leaders().lastKey()));
    }
    all.addAll(SlowRequest.latest(history));
    cluster.configuration().members().stream()
        .filter(member -> MemberState.isBehind(history, member.id()))
        .forEach(member -> all.add(MemberState.explain(history, member.id())));
    return all;
  }
}
