package io.balsa.raft.tests.machines;

import static io.balsa.raft.status.NodeStatus.Condition.RESULTS_DIFFER;
import static io.balsa.raft.status.NodeStatus.State.DIVERGED;
import static io.balsa.raft.status.NodeStatus.State.OK;
import static io.balsa.raft.tests.support.Rows.command;
import static io.balsa.raft.tests.support.SingleThreadCluster.THREE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CommandContext;
import io.balsa.raft.NotExecutedException;
import io.balsa.raft.RequestCodec;
import io.balsa.raft.tests.support.Rows;
import io.balsa.raft.tests.support.SingleThreadCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.ObjectOutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Without a digest, a running majority outvotes a replica on the contents of its results. */
class WithoutDigestTest {
  private final SingleThreadCluster cluster = new SingleThreadCluster(THREE);

  /** Returns the next id, which its snapshot omits. */
  private static final class Forgetful extends Rows {
    long nextId = 1000;

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      super.apply(context, command);
      return command(Long.toString(nextId++));
    }
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private void deploy(Supplier<Rows> release) {
    cluster.close();
    THREE.forEach(id -> cluster.start(id, release.get()));
    cluster.makeLeader("n1");
    cluster.settle();
  }

  private void add() {
    cluster.result(cluster.node("n2").propose(command("row")));
    cluster.settle();
  }

  private void restart(String id, Rows release) {
    cluster.start(id, release);
    cluster.settle();
  }

  private void addAndAssertAllServe() {
    add();
    add();
    assertThat(cluster.states()).containsExactly(OK, OK, OK);
  }

  private boolean hasMark(String id) throws IOException {
    try (Stream<Path> files = Files.walk(cluster.directory(id))) {
      return files.anyMatch(file -> file.endsWith("diverged"));
    }
  }

  @Test
  void outvotedReplicaStopsAndNoRestartHidesThat() {
    deploy(Forgetful::new);
    add();
    cluster.result(cluster.node("n3").snapshot());
    restart("n3", new Forgetful());
    add();
    assertThat(cluster.states()).containsExactly(OK, OK, DIVERGED);
    assertThat(cluster.health("n3").problem())
        .contains("results", "different bytes", "digest()", "raise its version");

    cluster.start("n3", new Forgetful()); // ends before it has replayed anything
    restart("n3", new Forgetful());
    assertThat(cluster.states()).containsExactly(OK, OK, DIVERGED);
    assertThatThrownBy(() -> cluster.result(cluster.<Rows>node("n3").read(Rows::count)))
        .isInstanceOf(NotExecutedException.class);
  }

  @Test
  void outvotedLeaderStopsAndTheOthersGoOn() {
    deploy(Rows::new);
    restart("n1", new Rows().withResult("wrong"));
    cluster.makeLeader("n1");
    add();
    add();
    assertThat(cluster.states()).containsExactly(DIVERGED, OK, OK);
  }

  /** The replay also meets the results of the first release, which differ for a good reason. */
  @Test
  void rollbackBringsAnOutvotedReplicaBack() throws IOException {
    deploy(() -> new Rows().withResult("first"));
    add();
    deploy(Rows::new);
    restart("n3", new Rows().withResult("third"));
    add();
    assertThat(cluster.states()).containsExactly(OK, OK, DIVERGED);
    assertThat(hasMark("n3")).isTrue();

    restart("n3", new Rows());
    addAndAssertAllServe();
    assertThat(hasMark("n3")).isFalse();
  }

  @Test
  void outvotedDatabaseMustBeRebuilt() {
    deploy(() -> Rows.on(new Rows.Table()));
    Rows.Table disk = new Rows.Table();
    restart("n3", Rows.on(disk).withResult("wrong"));
    add();
    restart("n3", Rows.on(disk));
    assertThat(cluster.states()).containsExactly(OK, OK, DIVERGED);
    restart("n3", Rows.on(new Rows.Table()));
    addAndAssertAllServe();
  }

  @Test
  void anotherOrderInAResultStopsNoNode() {
    deploy(() -> new Rows().withResult("[x, yz]"));
    restart("n3", new Rows().withResult("[yz, x]"));
    addAndAssertAllServe();
    assertThat(cluster.health("n1").has(RESULTS_DIFFER)).isTrue();
  }

  /** The restored text is another object than the literal, so it is not written as a reference. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void javaSerializationStopsNoNode(boolean hasCodec) {
    Supplier<Rows> release =
        () ->
            new Rows() {
              private String first = "OPEN";

              @Override
              public byte[] apply(CommandContext context, byte[] command) {
                super.apply(context, command);
                String[] states = {first, "OPEN"};
                var codec =
                    new RequestCodec<byte[], String[]>(
                        c -> c, c -> c, r -> serialize(r), r -> null);
                return hasCodec ? codec.execute(command, c -> states) : serialize(states);
              }

              @Override
              public void restore(InputStream snapshot) throws IOException {
                super.restore(snapshot);
                first = count() > 0 ? String.valueOf(first.toCharArray()) : first;
              }
            };
    deploy(release);
    add();
    cluster.result(cluster.node("n3").snapshot());
    restart("n3", release.get());
    addAndAssertAllServe();
    assertThat(cluster.health("n1").has(RESULTS_DIFFER)).isTrue();
  }

  private static byte[] serialize(Object value) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
      out.writeObject(value);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  @Test
  void resultsOfAnEarlierReleaseStopNeitherAReplayNorANewNode() {
    deploy(Rows::new);
    addAndAssertAllServe();
    deploy(() -> new Rows().withResult("price=null"));
    addAndAssertAllServe();
    cluster.loseDirectory("n3");
    restart("n3", new Rows().withResult("price=null"));
    addAndAssertAllServe();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void rollingReleaseMayChangeItsResultsWithAVersionOrADigest(boolean hasDigest) {
    deploy(() -> new Rows().withDigest(hasDigest ? 1 : 0));
    for (String id : THREE) {
      Rows release = new Rows().withDigest(hasDigest ? 1 : 0).withResult("tax=null");
      cluster.start(id, release, builder -> builder.version(hasDigest ? 1 : 2));
      cluster.settle();
      addAndAssertAllServe();
    }
  }

  @Test
  void resultsWithoutAMajorityStopNoNode() {
    THREE.forEach(id -> cluster.start(id, new Rows().withResult("from " + id)));
    cluster.settle();
    addAndAssertAllServe();
  }

  /** The leader counts the latest checkpoint of each replica as its vote. */
  @Test
  void refusedSnapshotDoesNotVoteForItsSender() {
    THREE.forEach(id -> cluster.start(id, new Rows().withDigest(THREE.indexOf(id) + 1)));
    add();
    THREE.forEach(id -> cluster.result(cluster.node(id).snapshot()));
    cluster.loseDirectory("n1");
    restart("n1", new Rows().withDigest(4));
    cluster.settle();
    assertThat(cluster.states()).containsExactly(DIVERGED, OK, OK);
  }

  @Test
  void releaseWithoutADigestIsNotHeldToTheCheckpointInItsSnapshot() {
    deploy(() -> new Rows().withDigest(1));
    restart("n3", new Rows().withDigest(2));
    cluster.stop("n1");
    add();
    cluster.result(cluster.node("n3").snapshot());
    restart("n1", new Rows().withDigest(1));
    assertThat(cluster.states()).containsExactly(OK, OK, DIVERGED);
    restart("n3", new Rows());
    assertThat(cluster.states()).containsExactly(OK, OK, OK);
  }
}
