package io.balsa.raft.cli;

import static io.balsa.raft.cli.output.ExitCode.NO;
import static io.balsa.raft.cli.output.ExitCode.OK;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftNode;
import io.balsa.raft.cli.LocalCluster.Register;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the code blocks of the Multi-Raft runbooks, with local addresses and paths. */
@Tag("slow")
class MultiRaftRunbooksTest {
  private static final String GROUP = "orders-17";
  private static final List<String> THREE = List.of("h1", "h2", "h3");
  private static final Pattern ADDRESS = Pattern.compile("host(\\d):7001");

  @TempDir Path directory;
  private LocalHosts hosts;
  private final Queue<String> blocks = new ArrayDeque<>();

  @BeforeEach
  void start() throws IOException {
    hosts = new LocalHosts(directory);
    hosts.start("h1", "h2", "h3");
    hosts.create(GROUP, "h1", "h2", "h3");
    hosts.create("bills", "h1", "h2", "h3");
    hosts.balsa(OK, "status --wait=60");
  }

  @AfterEach
  void close() {
    hosts.close();
  }

  @Test
  void hostChangesItsAddress() throws IOException {
    open("Change the address of a host");
    run(blocks.remove());
    hosts.stop("h1");
    hosts.move("h1");
    String announce = blocks.remove().replace("host9", "host1");
    run(announce);
    run(announce.replace(GROUP, "bills"));
    hosts.start("h1");
    check(GROUP);
  }

  @Test
  void backupOfOneReplicaMakesAllAgreeAgain() throws IOException {
    hosts.host("h1").group(GROUP).propose(LocalCluster.NONDETERMINISTIC).join();
    hosts.awaitBalsa(NO, "status --group=" + GROUP, "STATES_DIFFER");

    open("The replicas differ");
    run(blocks.remove());

    open("Restore one group");
    hosts.balsa(OK, "groups delete --yes " + GROUP);
    hosts.balsa(OK, "can-stop h1 --wait=120");
    hosts.stop("h1");
    run(blocks.remove().replace("restore backup", "restore chosen.backup"));
    hosts.start("h1");
    check("h3");
  }

  /** The group is lost on h3, and h2 comes back with a replica of the old cluster. */
  @Test
  void groupIsRecoveredOnOneHost() throws IOException {
    for (String id : THREE) {
      hosts.host(id).group(GROUP).readBarrier().join();
    }
    hosts.host("h3").discardReplica(GROUP);
    THREE.forEach(hosts::stop);

    open("Majority lost");
    run(blocks.remove());
    run(blocks.remove());
    hosts.start("h1", "h2", "h3");
    hosts.host("h1").group(GROUP).ready().join();
    for (String id : List.of("h2", "h3")) {
      if (hosts.host(id).group(GROUP) != null) {
        hosts.balsa(OK, "groups rebuild --yes %s %s".formatted(GROUP, id));
      }
    }
    run("balsa members add h2=host2:7001 --group " + GROUP);
    run("balsa members add h3=host3:7001 --group " + GROUP);
    check(GROUP);
  }

  @Test
  void secondClusterIsBackedUpAndDeleted() throws IOException {
    hosts.start("h4");
    hosts.create(GROUP, "h4");
    String wrong = hosts.host("h4").group(GROUP).status().configuration().clusterId().toString();
    assertThat(hosts.balsa(NO, "status")).contains("TWO_CLUSTERS", wrong);

    open("Two clusters");
    run(blocks.remove());
    hosts.balsa(OK, local(blocks.remove().replace("CLUSTER_ID", wrong)), GROUP + "\n");
    assertThat(directory.resolve("stray.backup")).isNotEmptyFile();
    check(GROUP);
  }

  /** Expects a value in each replica of the group, and that the other group is unharmed. */
  private void check(String value) {
    assertThat(blocks).as("blocks that did not run").isEmpty();
    hosts.balsa(OK, "status --wait=60");
    for (String id : THREE) {
      assertThat(valueOf(hosts.host(id).group(GROUP))).as(id).isEqualTo(value);
      assertThat(valueOf(hosts.host(id).group("bills"))).as(id).isEqualTo("bills");
    }
  }

  private static String valueOf(RaftNode<Register> replica) {
    return new String(replica.read(Register::value).join(), UTF_8);
  }

  private void open(String heading) throws IOException {
    assertThat(blocks).as("blocks that did not run").isEmpty();
    blocks.addAll(Procedure.blocks("multi-raft-runbooks.md", heading));
  }

  private void run(String block) {
    hosts.balsa(OK, local(block));
  }

  /** Returns the tool's arguments. A host's own directory stands in for its copy. */
  private String local(String block) {
    return ADDRESS
        .matcher(block.substring("balsa ".length()))
        .replaceAll(host -> hosts.address("h" + host.group(1)))
        .replaceAll("(?:data|copies)/(h\\d)|(\\w+\\.backup)", directory + "/$1$2");
  }
}
