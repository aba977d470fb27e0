package io.balsa.raft.examples.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.examples.demo.GuardedResource.Use;
import io.balsa.raft.model.Role;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three processes compete for a lock. If its holder is suspended, killed or restarted, another
 * process gets the lock with a higher fencing token, and the resource refuses the earlier holder.
 * After a change of the leader, the holder keeps its lock.
 */
@DisabledOnOs(OS.WINDOWS)
class LockFaultsIT {

  @TempDir private Path directory;
  private GuardedResource resource;
  private Cluster cluster;

  @BeforeEach
  void start() throws Exception {
    resource = new GuardedResource();
    cluster =
        TestClusters.configure(
            CompetingNode.class,
            directory,
            "--election-timeout=500",
            "--resource=" + resource.port());
    cluster.start();
  }

  @AfterEach
  void end() throws Exception {
    cluster.close();
    resource.close();
  }

  @Test
  void refusesEarlierHolders() throws Exception {
    for (NodeProcess node : cluster.nodes()) {
      restart(node);
    }
    suspend(follower());
    suspend(leader());
    changeLeader();
    kill(leader());
    assertThat(resource.problems()).isEmpty();
  }

  /** Stops a process in an orderly way while it has the lock and the others wait for it. */
  private void restart(NodeProcess holder) throws Exception {
    Use use = resource.awaitUse(holder.id());
    holder.close();
    resource.awaitNextHolder(use);
    cluster.start(holder);
    holder.awaitReady();
  }

  private NodeProcess leader() throws Exception {
    return cluster.node(cluster.awaitLeader().id());
  }

  private NodeProcess follower() throws Exception {
    NodeProcess leader = leader();
    return cluster.nodes().stream().filter(node -> node != leader).findAny().orElseThrow();
  }

  private void suspend(NodeProcess holder) throws Exception {
    Use use = resource.awaitUse(holder.id());
    holder.signal("STOP");
    resource.awaitNextHolder(use);
    holder.signal("CONT");
    use.response().complete(null); // the holder does not know yet that it has lost the lock
    resource.awaitRefusal(use);
  }

  private void kill(NodeProcess holder) throws Exception {
    Use use = resource.awaitUse(holder.id());
    holder.kill();
    resource.awaitNextHolder(use);
  }

  private void changeLeader() throws Exception {
    NodeProcess next = follower();
    Use use = resource.awaitUse(next.id());
    Await.until(
        next.id() + " to lead",
        () -> {
          Cluster.administer(
              next,
              admin ->
                  admin
                      .status()
                      .thenCompose(status ->
                          status.role() == Role.LEADER // since another fault
                              ? CompletableFuture.completedFuture(null)
                              : admin.transferLeadership(next.id())));
          return true;
        });
    use.response().complete(null);
    resource.awaitNextHolder(use);
    assertThat(resource.isRefused(use.token())).isFalse();
  }
}
