package io.balsa.raft.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.balsa.raft.CommandContext;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.cli.output.ExitCode;
import io.balsa.raft.client.RaftAdmin;
import io.balsa.raft.model.SnapshotMetadata;
import io.balsa.raft.storage.Backup;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.transport.netty.NettyTransport;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backup of a running cluster, restore, and the commands for data directories. */
@Tag("slow")
class BackupCommandTest {
  @TempDir static Path directory;
  private static LocalCluster cluster;

  @TempDir Path work;

  private record Result(int exitCode, String out, String err) {}

  @BeforeAll
  static void start() throws IOException {
    cluster = new LocalCluster(directory);
    cluster.node("n1").proposeAtMostOnce("first".getBytes(UTF_8)).join();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static Result balsa(Object... args) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    String[] all = Arrays.stream(args).map(Object::toString).toArray(String[]::new);
    int code = Balsa.run(new PrintStream(out), new PrintStream(err), all);
    return new Result(code, out.toString(UTF_8), err.toString(UTF_8));
  }

  private Path backUp() {
    Path file = work.resolve("orders.backup");
    Result backup = balsa("backup", file, "--nodes", cluster.address("n2"));
    assertThat(backup.exitCode).as("%s", backup).isEqualTo(ExitCode.OK);
    assertThat(backup.out).contains("cluster ", "n3=" + cluster.address("n3"));
    return file;
  }

  private static void assertRefused(Result result, String reason) {
    assertThat(result.exitCode).as("%s", result).isEqualTo(ExitCode.NOT_EXECUTED);
    assertThat(result.err.lines()).singleElement().asString().contains(reason);
  }

  @Test
  void newClusterHasStateOfBackup() throws IOException {
    Path file = backUp();
    JsonObject described =
        JsonParser.parseString(balsa("restore", file, "--json").out).getAsJsonObject();
    assertThat(described.get("group").getAsString()).isEqualTo("default");
    assertThat(described.get("members").getAsJsonArray()).hasSize(3);
    Path data = work.resolve("n4");
    String address = cluster.address("n4");
    Object[] restore = {"restore", file, "--data", data, "--node", "n4", "--address", address};
    Result restored = balsa(restore);
    assertThat(restored.exitCode).as("%s", restored).isEqualTo(ExitCode.OK);
    assertThat(restored.out).contains("Start n4", "--nodes " + address);
    assertThat(balsa("log", "verify", data).out).contains("status valid");
    assertThat(balsa("log", "snapshot", data, "--json").out).contains("n4=" + address);
    try (RaftNode<LocalCluster.Register> node =
        RaftNode.builder("n4", new LocalCluster.Register())
            .storage(FileStorage.open(data))
            .transport(NettyTransport.insecure(address))
            .joinExistingCluster(address)
            .start()) {
      assertThat(node.read(LocalCluster.Register::value).join()).asString(UTF_8).isEqualTo("first");
      node.proposeAtMostOnce("second".getBytes(UTF_8)).join();
    }
    assertRefused(balsa(restore), "has the data of a node");
  }

  private static RaftNode<?> leader() {
    RaftNode<?> any = cluster.node("n1");
    any.proposeAtMostOnce("first".getBytes(UTF_8)).join();
    return cluster.node(any.status().leader().value());
  }

  @Test
  void prefersAFollowerAmongTheNamedNodes() {
    RaftNode<?> leader = leader();
    String id = leader.status().id().value();
    String follower = id.equals("n2") ? "n3" : "n2";
    long before = leader.status().snapshotIndex();
    String nodes = cluster.address(id) + "," + cluster.address(follower);

    Result backup = balsa("backup", work.resolve("backup"), "--nodes", nodes, "--json");

    assertThat(backup.out).contains("\"node\":\"" + follower + "\"");
    assertThat(leader.status().snapshotIndex()).isEqualTo(before);
  }

  @Test
  void readsTheLeaderIfItIsTheOnlyNamedNodeAndSaysSo() throws IOException {
    RaftNode<?> leader = leader();
    String id = leader.status().id().value();
    Path file = work.resolve("backup");

    Result backup = balsa("backup", file, "--nodes", cluster.address(id));

    assertThat(backup.out).containsPattern("node +" + id);
    long index = Backup.read(file).snapshot().index();
    LocalHosts.await(() -> leader.status().snapshotIndex() == index, "the leader has taken it");
    assertThat(balsa("backup", "-", "--nodes", cluster.address(id)).err).contains("node " + id);
  }

  /** Keeps its state on disk, here in memory, so that its node needs no image of it. */
  private static final class Database extends LocalCluster.Register {
    final CompletableFuture<Void> writes = new CompletableFuture<>();
    volatile CompletableFuture<Void> mayWrite = CompletableFuture.completedFuture(null);
    private long index;

    @Override
    public SnapshotWriter snapshot() {
      SnapshotWriter image = super.snapshot();
      return out -> {
        writes.complete(null);
        mayWrite.join();
        image.writeTo(out);
      };
    }

    @Override
    public long appliedIndex() {
      return index;
    }

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      index = context.index();
      return super.apply(context, command);
    }
  }

  private RaftNode<Database> startDatabase(Path data, String address) throws IOException {
    return RaftNode.builder("n4", new Database())
        .storage(FileStorage.open(data))
        .transport(NettyTransport.insecure(address))
        .members("n4=" + address)
        .start();
  }

  @Test
  void backupHasStateOfStateMachineOnDisk() throws IOException {
    String address = cluster.address("n4");
    Path file = work.resolve("orders.backup");
    try (RaftNode<Database> node = startDatabase(work.resolve("old"), address)) {
      node.ready().join();
      node.proposeAtMostOnce("durable".getBytes(UTF_8)).join();
      node.snapshot().join();
      Result backup = balsa("backup", file, "--nodes", address);
      assertThat(backup.exitCode).as("%s", backup).isEqualTo(ExitCode.OK);
    }
    Path data = work.resolve("new");
    Result restored = balsa("restore", file, "--data", data, "--node=n4", "--address", address);
    assertThat(restored.exitCode).as("%s", restored).isEqualTo(ExitCode.OK);
    try (RaftNode<Database> node = startDatabase(data, address)) {
      assertThat(node.read(Database::value).join()).asString(UTF_8).isEqualTo("durable");
    }
  }

  @Test
  void backupThatBeginsDuringAnotherHasTheStateToo() throws IOException {
    String address = cluster.address("n4");
    try (RaftNode<Database> node = startDatabase(work.resolve("n4"), address);
        RaftAdmin admin = RaftAdmin.connectInsecure(address, "default")) {
      node.ready().join();
      Database database = node.read(state -> state).join();
      database.mayWrite = new CompletableFuture<>();
      admin.snapshotForBackup();
      database.writes.join();
      CompletableFuture<SnapshotMetadata> second = admin.snapshotForBackup();
      admin.events().join(); // the node has the request before it
      node.read(state -> state).join();
      node.proposeAtMostOnce("later".getBytes(UTF_8)).join();
      database.mayWrite.complete(null);
      Backup.write(work.resolve("backup"), second.join(), new RemoteSnapshot(admin, second.join()));
    }
  }

  @Test
  void downloadContinuesAfterLaterSnapshots() throws IOException {
    Path file = work.resolve("orders.backup");
    RaftNode<?> node = cluster.node("n1");
    node.proposeAtMostOnce("first".getBytes(UTF_8)).join();
    try (RaftAdmin admin = RaftAdmin.connectInsecure(cluster.address("n1"), "default")) {
      SnapshotMetadata snapshot = admin.snapshotForBackup().join();
      for (int i = 0; i < 3; i++) {
        node.proposeAtMostOnce("later".getBytes(UTF_8)).join();
        node.snapshot().join();
      }
      assertThat(node.status().snapshotIndex()).isGreaterThan(snapshot.index());
      Backup backup = Backup.write(file, snapshot, new RemoteSnapshot(admin, snapshot));
      assertThat(backup.snapshot()).isEqualTo(snapshot);
    }
    node.proposeAtMostOnce("first".getBytes(UTF_8)).join();
  }

  @Test
  void refusesFilesThatAreNoBackup() throws IOException {
    Path file = backUp();
    assertRefused(balsa("backup", file, "--nodes", cluster.address("n1")), file + " exists");
    byte[] bytes = Files.readAllBytes(file);
    Files.write(file, Arrays.copyOf(bytes, bytes.length - 1));
    assertRefused(balsa("restore", file), "is not a complete and valid backup");
    Files.writeString(file, "{}");
    assertRefused(balsa("restore", file), "is not a complete and valid backup");
    assertRefused(balsa("restore", work.resolve("typo")), "typo is not a file");
    InputStream before = System.in;
    System.setIn(InputStream.nullInputStream());
    try {
      assertRefused(balsa("restore", "-"), "the standard input is not a complete");
    } finally {
      System.setIn(before);
    }
    assertThat(balsa("restore", file, "--data", work.resolve("n1")).exitCode)
        .isEqualTo(ExitCode.USAGE);
  }

  @Test
  void backupNeedsTheClusterAndADirectory() throws IOException {
    Path file = work.resolve("orders.backup");
    cluster.start("n4"); // waits until it is added
    assertRefused(balsa("backup", file, "--nodes", cluster.address("n4")), "until a leader");
    cluster.stop("n4");
    assertRefused(balsa("backup", file, "--nodes", "127.0.0.1:1"), "127.0.0.1:1");
    Path nowhere = work.resolve("missing/orders.backup");
    assertRefused(
        balsa("backup", nowhere, "--nodes", cluster.address("n1")), "there is no directory");
    assertThat(work).isEmptyDirectory();
  }

  @Test
  void refusedMemberNamesTheMissingConnection() {
    Result refused = balsa("members", "add", "n5=127.0.0.1:1", "--nodes", cluster.address("n1"));
    assertRefused(refused, "n5 made no progress");
    assertRefused(refused, "no connection to n5: connection refused");
  }

  @Test
  void readsDirectoriesOfStoppedNodesOnly() {
    Result log = balsa("log", "show", directory.resolve("n1"), "--from", "1", "--payload");
    assertRefused(log, "is already open");
    assertThat(balsa("recover", directory.resolve("n1")).exitCode).isEqualTo(ExitCode.NO);
    assertThat(balsa("log").exitCode).isEqualTo(ExitCode.USAGE);
  }
}
