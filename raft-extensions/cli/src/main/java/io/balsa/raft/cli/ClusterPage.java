package io.balsa.raft.cli;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.balsa.raft.cli.view.ClusterWatch;
import io.balsa.raft.cli.view.Failures;
import io.balsa.raft.cli.view.HostConnections;
import io.balsa.raft.cli.view.HostsReport;
import io.balsa.raft.cli.view.HostsView;
import io.balsa.raft.cli.view.HostsWatch;
import io.balsa.raft.client.RaftAdmin;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;

/**
 * Serves the page that {@code balsa ui} shows, to browsers on this machine.
 *
 * <ul>
 *   <li>Only the loopback interface is bound, and the page changes nothing in the cluster.
 *   <li>Other web sites can neither read the data nor show the page in a frame. A request with a
 *       foreign name of this host is refused, so that no domain of another site can lead here.
 * </ul>
 */
public final class ClusterPage implements AutoCloseable {
  private static final Gson GSON = new GsonBuilder().serializeNulls().create();
  private static final Map<String, String> FILES =
      Map.of(
          "/", "live.html",
          "/live.css", "live.css",
          "/hosts.js", "hosts.js",
          "/live.js", "live.js",
          "/view.css", "view.css",
          "/view.js", "view.js");

  private static final String NO_SUCH_GROUP = "no such group";

  /** The number of groups that browsers can show at the same time without reconnecting. */
  private static final int MAX_WATCHES = 4;

  private final List<String> nodes;
  private final String group;
  private final BiFunction<String, String, RaftAdmin> connector;
  private final HttpServer server;
  private final HostsWatch hosts;

  /** The groups that browsers show, the latest last. */
  private final SequencedMap<String, ClusterWatch> watches = new LinkedHashMap<>(16, 0.75f, true);

  /** The group of the hosts if they ran exactly one at their last response, or null. */
  private String onlyGroup;

  private ClusterPage(
      List<String> nodes,
      String group,
      BiFunction<String, String, RaftAdmin> connector,
      HttpServer server) {
    this.nodes = nodes;
    this.group = group;
    this.connector = connector;
    this.server = server;
    hosts = new HostsWatch(nodes, connector);
  }

  /**
   * Starts to serve the page.
   *
   * @param nodes addresses of one or more nodes of the cluster
   * @param group the group that the page shows, or null for all groups of the nodes
   * @param connector opens a connection to an address and a group
   * @param port the TCP port, or 0 for any free port
   * @return the page, which is available until {@link #close}
   * @throws IllegalArgumentException if an address is not {@code host:port}
   * @throws IOException if the port is in use
   */
  public static ClusterPage open(
      List<String> nodes, String group, BiFunction<String, String, RaftAdmin> connector, int port)
      throws IOException {
    for (String node : nodes) {
      // Fails at once if an address or a key is invalid.
      connector.apply(node, group == null ? HostConnections.ANY_GROUP : group).close();
    }
    HttpServer server;
    try {
      server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
    } catch (BindException e) {
      throw new IOException("port " + port + " is in use: choose another one with --port", e);
    }
    ClusterPage page = new ClusterPage(nodes, group, connector, server);
    server.createContext("/", page::respond);
    server.start();
    return page;
  }

  /** Returns the address for a browser. */
  public String address() {
    return "http://localhost:" + server.getAddress().getPort();
  }

  private void respond(HttpExchange exchange) throws IOException {
    try (exchange) {
      String path = exchange.getRequestURI().getPath();
      if (!isLocal(exchange.getRequestHeaders().getFirst("Host"))) {
        send(exchange, 403, "text/plain", "open this page as " + address() + "\n");
      } else if (!exchange.getRequestMethod().equals("GET")) {
        send(exchange, 405, "text/plain", "use GET\n");
      } else if (FILES.containsKey(path)) {
        send(exchange, 200, type(FILES.get(path)), file(FILES.get(path)));
      } else if (path.startsWith("/cluster/")) {
        String name = path.substring("/cluster/".length());
        send(exchange, 200, "application/json", GSON.toJson(data(name.isEmpty() ? group : name)));
      } else if (path.startsWith("/explain/")) {
        String event = exchange.getRequestURI().getQuery();
        Map<String, Object> answer = latest(path.substring("/explain/".length())).explain(event);
        send(exchange, answer == null ? 404 : 200, "application/json", GSON.toJson(answer));
      } else {
        send(exchange, 404, "text/plain", "no such page\n");
      }
    }
  }

  static boolean isLocal(String host) {
    return host != null && host.matches("(localhost|127\\.0\\.0\\.1|\\[::1])(:\\d+)?");
  }

  /** Describes a group. Without a name, describes the only group or else the hosts. */
  private Map<String, Object> data(String name) {
    if (name != null) {
      Map<String, Object> data = new LinkedHashMap<>(groupData(name));
      data.put("group", name);
      return data;
    }
    HostsView view;
    try {
      view = hosts.view();
    } catch (CompletionException e) {
      return onlyGroup != null
          ? data(onlyGroup) // its watch has the last facts of the nodes
          : Map.of(
              "verdict",
              PageData.NO_RESPONSE,
              "problems",
              List.of(Failures.failure(e).getMessage()));
    }
    onlyGroup = view.onlyGroup();
    if (onlyGroup != null) {
      return data(onlyGroup);
    }
    Map<String, Object> data = new HostsReport(view).json();
    data.put("problems", view.failures()); // the other problems are in the groups
    data.put("groups", view.groups().stream().map(HostsReport.Group::of).toList());
    return data;
  }

  private Map<String, Object> groupData(String name) {
    PageData data;
    try {
      data = latest(name);
    } catch (IllegalArgumentException e) { // no group can have this name
      return Map.of("verdict", NO_SUCH_GROUP, "problems", List.of(e.getMessage()));
    }
    HostsView view = data.hasResponse() ? null : hostsWithout(name);
    if (view == null) {
      return data.cluster();
    }
    return view.failures().isEmpty()
        ? Map.of("verdict", NO_SUCH_GROUP, "problems", List.of(view.describeGroups()))
        : Map.of(
            "verdict", NO_SUCH_GROUP + " on the hosts that respond", "problems", view.failures());
  }

  /** Returns the hosts if some respond and none of these runs a group, and otherwise null. */
  private HostsView hostsWithout(String name) {
    try {
      HostsView view = hosts.view();
      return view.groups().stream().anyMatch(g -> g.name().equals(name)) ? null : view;
    } catch (CompletionException e) {
      return null;
    }
  }

  private PageData latest(String name) {
    ClusterWatch watch =
        watches.computeIfAbsent(
            name,
            key ->
                new ClusterWatch(key, nodes, node -> connector.apply(node, key), System::nanoTime));
    if (watches.size() > MAX_WATCHES) {
      watches.pollFirstEntry().getValue().close();
    }
    try {
      watch.refresh();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // the server is being closed
    }
    return new PageData(watch);
  }

  private static String type(String file) {
    if (file.endsWith(".html")) {
      return "text/html";
    }
    return file.endsWith(".css") ? "text/css" : "text/javascript";
  }

  private static String file(String name) {
    try (InputStream in = ClusterPage.class.getResourceAsStream("page/" + name)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void send(HttpExchange exchange, int code, String type, String text)
      throws IOException {
    byte[] body = text.getBytes(StandardCharsets.UTF_8);
    exchange.getResponseHeaders().set("Content-Type", type + "; charset=utf-8");
    exchange.getResponseHeaders().set("Cache-Control", "no-store");
    exchange.getResponseHeaders().set("X-Content-Type-Options", "nosniff");
    exchange.getResponseHeaders().set("Cross-Origin-Resource-Policy", "same-origin");
    exchange
        .getResponseHeaders()
        .set(
            "Content-Security-Policy", "default-src 'self'; img-src data:; frame-ancestors 'none'");
    exchange.sendResponseHeaders(code, body.length);
    exchange.getResponseBody().write(body);
  }

  /** Stops the page, and closes the connections to the cluster. */
  @Override
  public void close() {
    server.stop(0);
    hosts.close();
    watches.values().forEach(ClusterWatch::close);
  }
}
