package io.balsa.raft.examples.counter;

import com.sun.net.httpserver.HttpExchange;
import io.balsa.raft.RaftNode;
import io.balsa.raft.examples.common.HttpService;
import io.balsa.raft.examples.common.HttpService.Response;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/**
 * The HTTP interface of the counter.
 *
 * <ul>
 *   <li>{@code POST /increment?by=5} adds 5 and returns the new value.
 *   <li>{@code GET /get} returns the value (linearizable).
 * </ul>
 */
final class CounterHttp implements HttpService.Endpoint {
  private static final String USAGE =
      "unknown request: use POST /increment?by=1, GET /get, or GET /status (?json)";

  private final RaftNode<PublishedCounter> node;

  CounterHttp(RaftNode<PublishedCounter> node) {
    this.node = node;
  }

  @Override
  public CompletableFuture<Response> handle(HttpExchange exchange) throws IOException {
    return switch (HttpService.methodAndPath(exchange)) {
      case "POST /increment" -> increment(exchange);
      case "GET /get" -> node.read(PublishedCounter::value).thenApply(CounterHttp::ok);
      default -> Response.of(HttpService.NOT_FOUND, USAGE).now();
    };
  }

  private CompletableFuture<Response> increment(HttpExchange exchange) throws IOException {
    if (exchange.getRequestBody().read() >= 0) { // possibly the number: do not ignore it
      return Response.of(HttpService.BAD_REQUEST, "unexpected body: use POST /increment?by=NUMBER")
          .now();
    }
    String query = exchange.getRequestURI().getQuery();
    long by;
    try {
      by = query == null ? 1 : Long.parseLong(query.replaceFirst("^by=", ""));
    } catch (NumberFormatException e) {
      return Response.of(HttpService.BAD_REQUEST, "invalid query \"" + query + "\": use by=NUMBER")
          .now();
    }
    return node.propose(PublishedCounter.bytes(by))
        .thenApply(result -> ok(PublishedCounter.number(result)));
  }

  private static Response ok(long value) {
    return Response.of(HttpService.OK, Long.toString(value));
  }
}
