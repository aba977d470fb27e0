package io.balsa.raft.examples.guide;

import com.sun.net.httpserver.HttpServer;
import io.balsa.raft.RaftNode;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.transport.netty.Authorizer;
import io.balsa.raft.transport.netty.NettyTransport;
import io.balsa.raft.transport.netty.Tls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.Objects;
import java.util.function.Supplier;

/** The program of the guide to deployment. */
final class Server {
  private Server() {}

  // docs/operate/deployment.md begins
  public static void main(String[] args) throws IOException {
    String id = setting("NODE_ID");
    int port = Integer.parseInt(setting("HTTP_PORT"));
    HttpServer http = HttpServer.create(new InetSocketAddress(port), 0);
    Tls tls =
        Tls.builder()
            .clusterName("orders")
            .certificateChain(Path.of(setting("KEYS"), id + ".pem"))
            .privateKey(Path.of(setting("KEYS"), id + ".key"))
            .trustedAuthorities(Path.of(setting("KEYS"), "authorities.pem"))
            .authorizer(Authorizer.administrators("ops"))
            .build();
    RaftNode.Builder<Presence> builder =
        RaftNode.builder(id, new Presence())
            .members(setting("MEMBERS")) // n1=host1:7000,n2=host2:7000,n3=host3:7000
            .storage(FileStorage.open(Path.of(setting("DATA"))))
            .transport(NettyTransport.bind(setting("LISTEN"), tls)); // 0.0.0.0:7000
    if (System.getenv("BOOTSTRAP_UNTIL") != null) { // only for the first start
      builder.bootstrapUntil(LocalDate.parse(setting("BOOTSTRAP_UNTIL")));
    }
    RaftNode<Presence> node = builder.start();
    Runtime.getRuntime().addShutdownHook(new Thread(node::close));
    probe(http, "/live", () -> node.status().live());
    probe(http, "/ready", () -> node.status().ready());
    http.start();
  }

  static void probe(HttpServer http, String path, Supplier<NodeStatus.Check> check) {
    http.createContext(
        path,
        exchange -> {
          exchange.sendResponseHeaders(check.get().ok() ? 200 : 503, -1);
          exchange.close();
        });
  }

  static String setting(String name) {
    return Objects.requireNonNull(System.getenv(name), name + " is not set");
  }

  // docs/operate/deployment.md ends
}
