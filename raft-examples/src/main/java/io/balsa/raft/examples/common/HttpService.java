package io.balsa.raft.examples.common;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.balsa.raft.ClosedException;
import io.balsa.raft.RaftException;
import io.balsa.raft.RaftNode;
import java.io.IOException;
import java.io.OutputStream;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The HTTP server of a node, for clients on this machine.
 *
 * <ul>
 *   <li>{@code GET /status} returns the status of the node, and {@code GET /status?json} the same
 *       as JSON. An {@link Endpoint} handles other requests.
 *   <li>Status 503 means "not executed, retry". Status 410 means "not executed, this node is closed
 *       or has failed, use another one". Status 504 means "outcome unknown".
 *   <li>No thread blocks until the cluster responds, or for long until a request is complete.
 * </ul>
 */
public final class HttpService implements AutoCloseable {
  public static final int OK = 200;
  public static final int BAD_REQUEST = 400;
  public static final int NOT_FOUND = 404;
  public static final int CLOSED = 410;
  public static final int CONFLICT = 412;
  public static final int TOO_LARGE = 413;
  static final int FAILED = 500;
  public static final int NOT_EXECUTED = 503;
  static final int UNKNOWN = 504;

  private static final Logger LOG = LoggerFactory.getLogger(HttpService.class);
  private static final int THREADS = 8;
  private static final String MAX_REQUEST_SECONDS = "5";

  /** Handles the requests that are specific to an example. */
  @FunctionalInterface
  public interface Endpoint {
    CompletableFuture<Response> handle(HttpExchange exchange) throws IOException;

    /** Called before the node is closed. */
    default void close() {}
  }

  /** An HTTP response. */
  public record Response(int code, Map<String, String> headers, byte[] body) {
    public static Response of(int code, String text) {
      return new Response(code, Map.of(), (text + "\n").getBytes(StandardCharsets.UTF_8));
    }

    public CompletableFuture<Response> now() {
      return CompletableFuture.completedFuture(this);
    }
  }

  private final RaftNode<?> node;
  private final LongSupplier value;
  private final Endpoint endpoint;
  private final HttpServer server;
  private final ExecutorService threads = Executors.newFixedThreadPool(THREADS);

  private HttpService(HttpServer server, RaftNode<?> node, LongSupplier value, Endpoint endpoint) {
    this.server = server;
    this.node = node;
    this.value = value;
    this.endpoint = endpoint;
  }

  /** Binds the port. If it is in use, the {@link BindException} names it. */
  static HttpServer bind(int port) throws IOException {
    // Without this, each response is delayed by 40 ms (Nagle's algorithm and delayed ACKs).
    System.setProperty("sun.net.httpserver.nodelay", "true");
    System.setProperty("sun.net.httpserver.maxReqTime", MAX_REQUEST_SECONDS);
    try {
      return HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
    } catch (BindException e) {
      BindException withPort =
          new BindException("port " + port + " is in use by another process: " + e.getMessage());
      withPort.initCause(e);
      throw withPort;
    }
  }

  /**
   * Starts to handle requests.
   *
   * @param value returns the value of the state machine for the node's status
   */
  static HttpService start(
      HttpServer server, RaftNode<?> node, LongSupplier value, Endpoint endpoint) {
    HttpService http = new HttpService(server, node, value, endpoint);
    server.setExecutor(http.threads);
    server.createContext("/", http::handle);
    server.start();
    return http;
  }

  private void handle(HttpExchange exchange) {
    CompletableFuture<Response> response;
    try {
      response = dispatch(exchange);
    } catch (IOException | RuntimeException e) {
      response = CompletableFuture.failedFuture(e);
    }
    response
        .exceptionally(HttpService::errorResponse)
        .thenAcceptAsync(r -> send(exchange, r), threads);
  }

  private CompletableFuture<Response> dispatch(HttpExchange exchange) throws IOException {
    return methodAndPath(exchange).equals("GET /status")
        ? status(exchange).now()
        : endpoint.handle(exchange);
  }

  /** Returns the method and the path of a request, such as "GET /status". */
  public static String methodAndPath(HttpExchange exchange) {
    return exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath();
  }

  private Response status(HttpExchange exchange) {
    NodeReport report = NodeReport.of(node.status(), value.getAsLong());
    boolean json = "json".equals(exchange.getRequestURI().getQuery());
    return Response.of(OK, (json ? report.toJson() : report.toText()).stripTrailing());
  }

  private static Response errorResponse(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (cause instanceof RaftException e && e.mayBeExecuted()) {
      return Response.of(UNKNOWN, "outcome unknown: " + cause.getMessage());
    } else if (cause instanceof ClosedException) {
      return Response.of(CLOSED, "not executed, use another node: " + cause.getMessage());
    } else if (cause instanceof RaftException) {
      return Response.of(NOT_EXECUTED, "not executed: " + cause.getMessage());
    } else if (cause instanceof IOException) { // while reading the request, so nothing was executed
      return Response.of(BAD_REQUEST, "cannot read the request: " + cause.getMessage());
    }
    LOG.error("internal error in an HTTP request", cause);
    return Response.of(FAILED, "outcome unknown: " + cause);
  }

  private static void send(HttpExchange exchange, Response response) {
    Headers headers = exchange.getResponseHeaders();
    response.headers.forEach(headers::set);
    try (exchange) {
      exchange.sendResponseHeaders(
          response.code, response.body.length == 0 ? -1 : response.body.length);
      try (OutputStream out = exchange.getResponseBody()) {
        out.write(response.body);
      }
    } catch (IOException e) {
      LOG.debug("client disconnected before it received its response: {}", e.toString());
    }
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdown();
  }
}
