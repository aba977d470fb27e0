package io.balsa.raft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.balsa.raft.RaftHost;
import io.balsa.raft.cli.view.ClusterWatch;
import io.balsa.raft.cli.view.NodeWatch;
import io.balsa.raft.client.RaftAdmin;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.status.NodeEvent;
import io.balsa.raft.storage.FileHostStorage;
import io.balsa.raft.transport.netty.FreePort;
import io.balsa.raft.transport.netty.NettyTransport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ClusterPageTest {
  @TempDir static Path directory;
  private static LocalCluster cluster;

  @BeforeAll
  static void start() throws IOException {
    cluster = new LocalCluster(directory);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static String get(ClusterPage page, String path) throws Exception {
    HttpRequest request = HttpRequest.newBuilder(URI.create(page.address() + path)).build();
    return HttpClient.newHttpClient().send(request, BodyHandlers.ofString()).body();
  }

  private static JsonObject await(ClusterPage page, Predicate<JsonObject> condition)
      throws Exception {
    return await(page, "", condition);
  }

  private static JsonObject await(ClusterPage page, String group, Predicate<JsonObject> condition)
      throws Exception {
    while (true) {
      JsonObject data = JsonParser.parseString(get(page, "/cluster/" + group)).getAsJsonObject();
      if (condition.test(data)) {
        return data;
      }
      Thread.sleep(20);
    }
  }

  private static JsonObject member(JsonObject data, int number) {
    return data.getAsJsonArray("members").get(number - 1).getAsJsonObject();
  }

  /** The page finds n2 and n3 through n1. */
  @Test
  void showsStoppedNodeWithItsLastFacts() throws Exception {
    try (ClusterPage page =
        ClusterPage.open(List.of(cluster.address("n1")), null, RaftAdmin::connectInsecure, 0)) {
      await(page, data -> data.has("members") && member(data, 3).has("term"));
      cluster.stop("n3");
      JsonObject data = await(page, d -> !member(d, 3).get("silence").isJsonNull());
      assertThat(member(data, 3).get("last").getAsLong()).isPositive();
      assertThat(member(data, 2).get("silence").isJsonNull()).isTrue();

      String event = data.getAsJsonArray("events").get(0).getAsJsonObject().get("id").getAsString();
      assertThat(get(page, "/explain/default?" + event)).contains("\"answer\":");
      assertThat(get(page, "/")).contains("<script src=\"live.js\">");
      assertThat(get(page, "/view.js")).contains("class Picture");
    } finally {
      cluster.start("n3");
    }
  }

  @Test
  void tellsUnknownGroupFromSilentNodes() throws Exception {
    try (ClusterPage page =
        ClusterPage.open(List.of(cluster.address("n1")), null, RaftAdmin::connectInsecure, 0)) {
      Predicate<JsonObject> isUnknown = d -> d.get("verdict").getAsString().equals("no such group");
      assertThat(await(page, "nosuch", isUnknown).toString()).contains("run default");
      await(page, "no%20name", isUnknown);
    }
    String silent = "127.0.0.1:" + FreePort.find();
    try (ClusterPage page =
        ClusterPage.open(List.of(silent), null, RaftAdmin::connectInsecure, 0)) {
      assertThat(await(page, "nosuch", d -> !d.toString().contains("connecting…")).toString())
          .contains("no node responds")
          .containsOnlyOnce(silent);
    }
  }

  /** The node freezes while the page is paused. */
  @Test
  void doesNotShowOldFactsAsCurrent() throws Exception {
    AtomicLong time = new AtomicLong();
    NodeId n3 = new NodeId("n3");
    try (ClusterWatch watch =
        new ClusterWatch(
            "default",
            List.of(cluster.address("n3")),
            address -> RaftAdmin.connectInsecure(address, "default"),
            time::get)) {
      while (!watch.view().nodes().containsKey(n3)) {
        assertThat(Thread.interrupted()).as("the test has timed out").isFalse();
        watch.refresh();
      }
      cluster.stop("n3");
      int port = URI.create("//" + cluster.address("n3")).getPort();
      try (ServerSocket frozen = new ServerSocket()) {
        frozen.bind(new InetSocketAddress("127.0.0.1", port));
        time.addAndGet(TimeUnit.HOURS.toNanos(1));
        watch.refresh();
        assertThat(watch.view().nodes()).doesNotContainKey(n3);
      } finally {
        cluster.start("n3");
      }
    }
  }

  /** The node itself has lost the events of its former process. */
  @Test
  void keepsTheEventsOfRestartedNode() throws Exception {
    try (ClusterWatch watch =
        new ClusterWatch(
            "default",
            List.of(cluster.address("n2")),
            address -> RaftAdmin.connectInsecure(address, "default"),
            System::nanoTime)) {
      while (starts(watch, "n2") == 0) {
        assertThat(Thread.interrupted()).as("the test has timed out").isFalse();
        watch.refresh();
      }
      cluster.stop("n2");
      cluster.start("n2");
      while (starts(watch, "n2") == 1) {
        assertThat(Thread.interrupted()).as("the test has timed out").isFalse();
        watch.refresh();
      }
    }
  }

  private static long starts(ClusterWatch watch, String node) {
    return watch.view().events().getOrDefault(new NodeId(node), List.of()).stream()
        .filter(event -> event.kind() == NodeEvent.Kind.START)
        .count();
  }

  @Test
  void beginsWithAnOverviewOfSeveralGroups() throws Exception {
    NettyTransport transport = NettyTransport.insecure("127.0.0.1:0");
    String address = transport.address();
    try (RaftHost<?> host =
        RaftHost.builder("h1", name -> new LocalCluster.Register())
            .storage(FileHostStorage.open(directory.resolve("host")))
            .transport(transport)
            .start()) {
      for (String group : List.of("books", "cars")) {
        host.createGroup(group, "h1=" + address);
      }
      List<String> nodes = List.of("127.0.0.1:1", address); // the first host does not run
      try (ClusterPage page = ClusterPage.open(nodes, null, RaftAdmin::connectInsecure, 0)) {
        JsonObject overview = await(page, data -> true);
        assertThat(overview.getAsJsonArray("hosts")).hasSize(2);
        assertThat(overview.getAsJsonArray("groups"))
            .map(group -> group.getAsJsonObject().get("name").getAsString())
            .containsExactly("books", "cars");
        assertThat(get(page, "/cluster/cars")).contains("\"group\":\"cars\"");
      }
      try (ClusterPage page = ClusterPage.open(nodes, "books", RaftAdmin::connectInsecure, 0)) {
        assertThat(get(page, "/cluster/")).contains("\"group\":\"books\"");
      }
    }
  }

  /** A foreign domain may lead to this machine, and then its site could read the data. */
  @Test
  void knowsTheNamesOfThisMachine() {
    assertThat(List.of("localhost:7070", "127.0.0.1:80", "[::1]:7070", "localhost"))
        .allMatch(ClusterPage::isLocal);
    assertThat(List.of("example.com", "localhost.example.com", "127.0.0.1.example.com:7070", ""))
        .noneMatch(ClusterPage::isLocal);
    assertThat(ClusterPage.isLocal(null)).isFalse();
  }

  @Test
  void asksEachNodeOnceInAPeriod() throws Exception {
    AtomicLong time = new AtomicLong();
    try (ClusterWatch watch =
        new ClusterWatch(
            "default",
            List.of(cluster.address("n1")),
            address -> RaftAdmin.connectInsecure(address, "default"),
            time::get)) {
      while (watch.members().isEmpty()) {
        assertThat(Thread.interrupted()).as("the test has timed out").isFalse();
        watch.refresh();
      }
      for (int i = 0; i < 20; i++) {
        watch.refresh();
      }
      NodeWatch first = watch.members().values().iterator().next();
      assertThat(first.samples()).as("the second response").isNull();
      time.addAndGet(TimeUnit.MILLISECONDS.toNanos(ClusterWatch.PERIOD_MILLIS));
      while (first.samples() == null) {
        assertThat(Thread.interrupted()).as("the test has timed out").isFalse();
        watch.refresh();
      }
    }
  }
}
