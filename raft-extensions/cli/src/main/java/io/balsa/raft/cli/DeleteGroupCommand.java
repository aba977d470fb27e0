package io.balsa.raft.cli;

import io.balsa.raft.NotExecutedException;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.RaftException;
import io.balsa.raft.cli.output.Confirmation;
import io.balsa.raft.cli.output.ExitCode;
import io.balsa.raft.cli.output.Output;
import io.balsa.raft.cli.view.Failures;
import io.balsa.raft.cli.view.GroupView;
import io.balsa.raft.cli.view.HostConnections;
import io.balsa.raft.cli.view.HostView;
import io.balsa.raft.cli.view.HostsView;
import io.balsa.raft.model.Member;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Deletes a group on all hosts. */
@Command(
    name = "delete",
    description = {
      "Deletes a group with all its data. Name all hosts with --nodes.",
      "The exit code is 1 if a host was absent. Repeat the command with --cluster for this host"
          + " before you use the name again."
    })
final class DeleteGroupCommand implements Callable<Integer> {
  @Mixin private Connection connection;
  @Mixin private Output output;
  @Mixin private Confirmation confirmation;

  @Parameters(paramLabel = "GROUP", description = "Name of the group.")
  private String name;

  @Option(
      names = "--cluster",
      paramLabel = "ID",
      description = "Deletes only the cluster with this id, and no other one with the name.")
  private UUID cluster;

  private final List<String> deleted = new ArrayList<>();

  /** The hosts that have not confirmed the deletion. */
  private final Map<String, RaftException> absent = new LinkedHashMap<>();

  @Override
  public Integer call() throws IOException {
    try (HostConnections hosts = connection.openHosts()) {
      HostsView view = hosts.read();
      GroupView all = view.group(name);
      GroupView group = cluster == null ? all : all.ofCluster(cluster);
      if (group.clusters().areSeveral()) {
        throw new NotExecutedException(
            "the command would delete both clusters. " + group.clusters().problem());
      }
      boolean isNameInUse = group.replicas().size() < all.replicas().size();
      // Without replicas, the command still frees the name on hosts that the group has left.
      confirmation.require(
          group.replicas().isEmpty()
              ? "No host in --nodes runs %s. This deletes what they still store of it."
                  .formatted(cluster == null ? "group " + name : "cluster " + cluster)
              : "This deletes group %s with all its data, on all its members %s."
                  .formatted(name, group.configuration().members()),
          name);
      Set<String> spared = new HashSet<>();
      all.replicas().forEach(replica -> spared.add(replica.address()));
      if (isNameInUse) { // former hosts protect the name of the other cluster
        view.hosts().stream()
            .filter(HostView::responds)
            .map(HostView::address)
            .forEach(spared::add);
      }
      group.replicas().forEach(replica -> spared.remove(replica.address()));
      view.hosts().stream()
          .filter(host -> !spared.contains(host.address()))
          .forEach(host -> delete(hosts, host));
      requireDeletion();
      if (cluster == null) {
        cluster = group.configuration().clusterId();
      }
      for (Member member : group.configuration().members()) {
        if (group.host(member) == null) {
          absent.put(
              member.id().value(),
              new NotExecutedException(member.address() + " is not in --nodes"));
        }
      }
      String noReplica =
          "found no replica of %s to delete" + (isNameInUse ? "" : "; the name is free on [%s]");
      report(group.replicas().isEmpty() ? noReplica : "deleted group %s on %s");
      return absent.isEmpty() ? ExitCode.OK : ExitCode.NO;
    }
  }

  private void delete(HostConnections hosts, HostView host) {
    if (!host.responds()) { // it may run a second cluster
      absent.put(host.name(), host.failure());
      return;
    }
    try {
      hosts.group(host.address(), name).onlyAt(host.id()).purgeGroup().join();
      deleted.add(host.name());
    } catch (CompletionException e) {
      absent.put(host.name(), Failures.failure(e));
    }
  }

  private void requireDeletion() {
    if (deleted.isEmpty() && !absent.isEmpty()) {
      throw absent.values().stream()
          .filter(OutcomeUnknownException.class::isInstance)
          .findFirst()
          .orElseGet(() -> new NotExecutedException(String.join("\n", reasons().values())));
    }
  }

  private Map<String, String> reasons() {
    Map<String, String> reasons = new LinkedHashMap<>();
    absent.forEach((host, failure) -> reasons.put(host, failure.getMessage()));
    return reasons;
  }

  private void report(String result) {
    Map<String, String> reasons = reasons();
    StringBuilder text = new StringBuilder(result.formatted(name, String.join(", ", deleted)));
    reasons.forEach((host, reason) -> text.append("\n- %s was absent: %s".formatted(host, reason)));
    if (!absent.isEmpty()) {
      text.append("\nAn absent host deletes the group when it reaches one of the former members.")
          .append("\nBefore you use the name again, run for the absent hosts: balsa groups delete ")
          .append(cluster == null ? name : name + " --cluster " + cluster);
    }
    output.print(text.toString(), Map.of("group", name, "deleted", deleted, "absent", reasons));
  }
}
