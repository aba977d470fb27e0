package io.balsa.raft.cli;

import io.balsa.raft.cli.output.ExitCode;
import io.balsa.raft.cli.output.Output;
import io.balsa.raft.cli.view.ClusterView;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.status.NodeEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows the events of all nodes in the order of their time. */
@Command(
    name = "events",
    description = {
      "Shows the latest events of all nodes in one list.",
      "Each node records the times with its own clock, so the order can be wrong if the clocks"
          + " differ."
    })
final class EventsCommand implements Callable<Integer> {
  private record Line(NodeId node, NodeEvent event) {}

  @Mixin private Connection connection;
  @Mixin private Output output;

  @Option(
      names = "--minutes",
      defaultValue = "60",
      description = "Show the events of the last minutes (default: ${DEFAULT-VALUE}).")
  private long minutes;

  @Option(names = "--node", paramLabel = "ID", description = "Show the events of this node only.")
  private NodeId node;

  @Override
  public Integer call() {
    ClusterView cluster = ClusterReader.read(connection);
    if (node != null) {
      cluster.requireMember(node);
    }
    show(cluster, output, Set.of(NodeEvent.Kind.values()), minutes, node);
    return ExitCode.OK;
  }

  /** The clock of a node can be wrong by hours, and its events would otherwise be missing. */
  private static void printIfOld(
      NodeId node, List<NodeEvent> events, Instant begin, Output output) {
    Instant latest = events.isEmpty() ? begin : events.getLast().time();
    if (latest.isBefore(begin)) {
      output.print(
          "the latest event of %s is from %s by its own clock".formatted(node, latest),
          Map.of("node", node.value(), "latest", latest.toString()));
    }
  }

  static void show(
      ClusterView cluster, Output output, Set<NodeEvent.Kind> kinds, long minutes, NodeId node) {
    Instant begin = Instant.now().minus(Duration.ofMinutes(minutes));
    List<Line> lines = new ArrayList<>();
    cluster
        .events()
        .forEach((id, events) -> {
          if (node == null || id.equals(node)) {
            events.forEach(event -> lines.add(new Line(id, event)));
            printIfOld(id, events, begin, output);
          }
        });
    lines.removeIf(l -> !kinds.contains(l.event.kind()) || l.event.time().isBefore(begin));
    lines.sort(Comparator.comparing(line -> line.event.time()));
    for (Line line : lines) {
      Map<String, Object> json = new LinkedHashMap<>();
      json.put("time", line.event.time().toString());
      json.put("node", line.node.value());
      json.put("term", line.event.term());
      json.put("kind", line.event.kind().name());
      json.put("text", line.event.text());
      output.print(
          "%s  %s  term %d  %s"
              .formatted(line.event.time(), line.node, line.event.term(), line.event.text()),
          json);
    }
    Map<NodeId, String> missing = new TreeMap<>(cluster.unreachable());
    missing.putAll(cluster.hidden());
    missing.forEach((id, reason) -> {
      if (node == null || id.equals(node)) {
        output.print(
            "no events of " + id + ": " + reason, Map.of("node", id.value(), "error", reason));
      }
    });
  }
}
