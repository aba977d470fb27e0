package io.balsa.raft.examples.demo;

import io.balsa.raft.examples.common.ExitCode;
import io.balsa.raft.examples.demo.BuildProcess.Build;
import io.balsa.raft.tests.builds.Workload;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;

/**
 * Upgrades a cluster from the released build to this one node by node, goes back, and upgrades it
 * again. {@code two-builds.sh} runs it.
 *
 * <ul>
 *   <li>A client of each build runs each {@link Workload} all the time, and so do the nodes during
 *       the first upgrade. No round may fail or stall.
 *   <li>Nodes of each build lead nodes of the other one, and send them a snapshot.
 *   <li>The replicas must agree at each checkpoint, and no frame may be rejected.
 *   <li>Only a node that goes back may refuse to work, and must then report the versions or be
 *       {@code OUTDATED}. In any case, no write may be lost or doubled in the end.
 * </ul>
 *
 * <p>All of this runs with and without a digest. One cluster cannot cover both, because an
 * application without a digest also turns off the digest of the locks and maps.
 */
final class TwoBuilds {
  private static final List<String> NODES = List.of("n1", "n2", "n3");
  private static final ProgressPrinter PROGRESS = new ProgressPrinter(System.out);

  private final MixedCluster cluster;
  private final Build released;
  private final Build current;

  private TwoBuilds(MixedCluster cluster, Build released, Build current) {
    this.cluster = cluster;
    this.released = released;
    this.current = current;
  }

  /**
   * Runs the test, and exits with 0 if it passes.
   *
   * @param args an empty directory, then the tree and the class path of the released build, then
   *     those of this build
   */
  public static void main(String[] args) throws Exception {
    Build released = new Build("the released build", args[1], args[2]);
    Build current = new Build("this build", args[3], args[4]);
    for (boolean hasDigest : List.of(true, false)) {
      Path directory = Path.of(args[0], hasDigest ? "digest" : "no-digest");
      PROGRESS.step("Logs and data: %s", directory);
      MixedCluster cluster = new MixedCluster(directory, hasDigest);
      try {
        new TwoBuilds(cluster, released, current).run();
      } catch (Exception | AssertionError e) {
        PROGRESS.step("FAILED: %s", e);
        cluster.kill();
        System.exit(ExitCode.FAILED);
      }
      cluster.kill();
    }
    PROGRESS.print("PASSED");
    System.exit(ExitCode.OK);
  }

  private void run() throws Exception {
    cluster.startNodes(released, NODES);
    cluster.startClient(released, "old-client");
    cluster.startClient(current, "new-client");
    cluster.awaitProgress();
    replaceAll(current);
    PROGRESS.step("upgraded without an outage");

    cluster.takeSnapshots();
    cluster.allowRefusal(released);
    try {
      replaceAll(released);
    } catch (MixedCluster.RefusedException e) {
      PROGRESS.step("going back was refused by %s", e.getMessage());
      cluster.awaitProgress(); // an outdated node now stores entries that it cannot apply
    }
    upgradeAgain();

    cluster.stop("old-client");
    cluster.stop("new-client");
    cluster.verify();
    PROGRESS.step("upgraded again, and no write was lost or doubled");
    for (String workload : Workload.NAMES) {
      PROGRESS.detail("%s", cluster.summary(workload));
    }
  }

  private void replaceAll(Build build) throws Exception {
    replace("n1", build);
    mix("n1");
    replace("n2", build);
    mix("n3");
    replace("n3", build);
    cluster.awaitProgress();
  }

  private void replace(String id, Build build) throws Exception {
    cluster.stop(id);
    cluster.startNodes(build, List.of(id));
    PROGRESS.step("%s runs %s", id, build.name());
  }

  /**
   * Lets each build lead, and sends a snapshot to the node that is alone with its build. Followers
   * send snapshots too, so only that node is sure to get one from the other build.
   */
  private void mix(String minority) throws Exception {
    cluster.awaitProgress();
    cluster.lead(minority);
    cluster.lead("n2");
    cluster.sendSnapshot(minority);
    PROGRESS.step("each build has led, and %s has installed a snapshot of the other", minority);
  }

  /** Begins with a node that does not work, because the cluster cannot do without another one. */
  private void upgradeAgain() throws Exception {
    for (String id : NODES.stream().sorted(Comparator.comparing(cluster::works)).toList()) {
      replace(id, current);
    }
    cluster.awaitProgress();
  }
}
