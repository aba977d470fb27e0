package io.balsa.raft.examples.common;

import com.sun.net.httpserver.HttpServer;
import io.balsa.raft.RaftNode;
import io.balsa.raft.StateMachine;
import io.balsa.raft.examples.demo.FreePorts;
import io.balsa.raft.examples.demo.RemoteNode;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.transport.netty.NettyTransport;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** A cluster of one node in this process, with its HTTP interface. */
public final class HttpNode implements AutoCloseable {
  private static final String LOCAL = "127.0.0.1:";

  private final HttpClient http = RemoteNode.httpClient();
  private final String raftAddress;
  private final String httpAddress;
  private final RaftNode<?> node;
  private final HttpService service;

  private HttpNode(String raftAddress, String httpAddress, RaftNode<?> node, HttpService service) {
    this.raftAddress = raftAddress;
    this.httpAddress = httpAddress;
    this.node = node;
    this.service = service;
  }

  public static <M extends StateMachine> HttpNode start(
      Path directory,
      M machine,
      int version,
      Function<RaftNode<M>, LongSupplier> value,
      Function<RaftNode<M>, HttpService.Endpoint> endpoint)
      throws IOException {
    HttpServer server = HttpService.bind(0);
    String address = LOCAL + FreePorts.find(1).get(0);
    RaftNode<M> node =
        RaftNode.builder("n1", machine)
            .version(version)
            .members("n1=" + address)
            .storage(FileStorage.open(directory))
            .transport(NettyTransport.insecure(address))
            .electionTimeout(Duration.ofMillis(100))
            .start();
    HttpService service = HttpService.start(server, node, value.apply(node), endpoint.apply(node));
    return new HttpNode(address, LOCAL + server.getAddress().getPort(), node, service);
  }

  public RaftNode<?> node() {
    return node;
  }

  public String raftAddress() {
    return raftAddress;
  }

  public String httpAddress() {
    return httpAddress;
  }

  /** Starts a request to this node. */
  public HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create("http://" + httpAddress + path));
  }

  public HttpResponse<String> send(HttpRequest.Builder request)
      throws IOException, InterruptedException {
    return http.send(request.build(), BodyHandlers.ofString());
  }

  public HttpResponse<String> send(String method, String path)
      throws IOException, InterruptedException {
    return send(request(path).method(method, BodyPublishers.noBody()));
  }

  public CompletableFuture<HttpResponse<String>> sendAsync(String method, String path) {
    HttpRequest request = request(path).method(method, BodyPublishers.noBody()).build();
    return http.sendAsync(request, BodyHandlers.ofString());
  }

  @Override
  public void close() {
    node.close();
    service.close();
  }
}
