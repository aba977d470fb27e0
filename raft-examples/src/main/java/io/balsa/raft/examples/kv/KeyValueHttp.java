package io.balsa.raft.examples.kv;

import com.sun.net.httpserver.HttpExchange;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadToken;
import io.balsa.raft.StaleRead;
import io.balsa.raft.Staleness;
import io.balsa.raft.examples.common.HttpService;
import io.balsa.raft.examples.common.HttpService.Response;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * The HTTP interface of the key-value store.
 *
 * <ul>
 *   <li>{@code PUT /keys/KEY} sets the value of a key to the body. The {@code ETag} of the response
 *       is the new version.
 *   <li>{@code GET /keys/KEY} returns the value (linearizable), with its version as {@code ETag}.
 *   <li>{@code GET /keys/KEY?read=lease} is faster, because it needs no quorum. It is linearizable
 *       as long as the clocks are accurate.
 *   <li>{@code GET /keys/KEY?read=stale} returns the value on this node, which may be outdated. The
 *       header {@code Read-Age} has its age in milliseconds, or {@code unknown}.
 *   <li>{@code GET /keys/KEY?after=TOKEN} returns a value at least as new as the response with this
 *       {@code Read-Token}, which may come from another node.
 *   <li>{@code POST /keys/KEY} adds the body to the end of the value. Status 503 until all nodes
 *       have been upgraded to a version of the store with this request.
 *   <li>{@code DELETE /keys/KEY} deletes a key.
 *   <li>PUT, POST and DELETE are conditional with {@code If-Match: "VERSION"}, or with {@code
 *       If-None-Match: *} for a key that must not exist. If the condition does not hold, nothing is
 *       changed. The status is 412 then, and the {@code ETag} is the current version.
 *   <li>Status 404 means that the key does not exist.
 * </ul>
 */
public final class KeyValueHttp implements HttpService.Endpoint {
  public static final String PATH = "/keys/";
  public static final String VERSION = "ETag";
  public static final String IF_VERSION = "If-Match";
  public static final String IF_ABSENT = "If-None-Match";
  public static final String ANY = "*";
  public static final String TOKEN = "Read-Token";
  public static final String AGE = "Read-Age";
  public static final String LEASE_READ = "read=lease";
  public static final String STALE_READ = "read=stale";
  public static final String AFTER = "after=";

  private static final String USAGE =
      "invalid request: use PUT, POST, GET or DELETE /keys/KEY, or GET /status (?json); "
          + "conditions are If-Match: \"VERSION\" and If-None-Match: *";

  private final RaftNode<KeyValueStore> node;

  public KeyValueHttp(RaftNode<KeyValueStore> node) {
    this.node = node;
  }

  /**
   * Counts the keys for the node's status. Only a query can read a table, so a node that is busy or
   * serves no queries reports the previous count.
   */
  public static LongSupplier keyCount(RaftNode<KeyValueStore> node) {
    AtomicLong latest = new AtomicLong();
    return () -> {
      node.staleRead(Staleness.any(), store -> store.entries.size())
          .thenAccept(count -> latest.set(count.value()))
          .orTimeout(1, TimeUnit.SECONDS)
          .exceptionally(_ -> null)
          .join();
      return latest.get();
    };
  }

  /** An invalid request; the message gives the reason. */
  private static final class BadRequestException extends IOException {
    private static final long serialVersionUID = 1L;

    BadRequestException(String message) {
      super(message);
    }
  }

  @Override
  public CompletableFuture<Response> handle(HttpExchange exchange) throws IOException {
    try {
      String key = key(exchange);
      return switch (exchange.getRequestMethod()) {
        case "GET" -> read(key, exchange.getRequestURI().getQuery());
        case "PUT", "POST" -> write(key, expected(exchange), exchange);
        case "DELETE" -> propose(new KeyValueCommand.Delete(key, expected(exchange)));
        default -> throw new BadRequestException(USAGE);
      };
    } catch (BadRequestException e) {
      return Response.of(HttpService.BAD_REQUEST, e.getMessage()).now();
    }
  }

  private CompletableFuture<Response> read(String key, String query) throws BadRequestException {
    Function<KeyValueStore, KeyValueStore.Versioned> lookup = store -> store.entries.get(key);
    if (query == null) {
      return node.read(lookup).thenApply(this::found);
    } else if (query.equals(LEASE_READ)) {
      return node.leaseRead(lookup).thenApply(this::found);
    } else if (query.equals(STALE_READ)) {
      return node.staleRead(Staleness.any(), lookup).thenApply(this::stale);
    } else if (query.startsWith(AFTER)) {
      return readAfter(query.substring(AFTER.length()), lookup);
    }
    throw new BadRequestException(USAGE);
  }

  private CompletableFuture<Response> readAfter(
      String token, Function<KeyValueStore, KeyValueStore.Versioned> lookup)
      throws BadRequestException {
    try {
      return node.readAfter(ReadToken.parse(token), lookup).thenApply(this::found);
    } catch (IllegalArgumentException e) { // malformed, or from another cluster
      throw new BadRequestException(e.getMessage());
    }
  }

  private static String key(HttpExchange exchange) throws BadRequestException {
    String path = exchange.getRequestURI().getPath();
    if (!path.startsWith(PATH)) {
      throw new BadRequestException(USAGE);
    }
    String key = path.substring(PATH.length());
    String problem = KeyValueCommand.problem(key);
    if (problem != null) {
      throw new BadRequestException(problem);
    }
    return key;
  }

  private static long expected(HttpExchange exchange) throws BadRequestException {
    String version = exchange.getRequestHeaders().getFirst(IF_VERSION);
    String absent = exchange.getRequestHeaders().getFirst(IF_ABSENT);
    if (version == null && absent == null) {
      return KeyValueCommand.ANY;
    } else if (version == null && absent.equals(ANY)) {
      return KeyValueCommand.ABSENT;
    } else if (absent == null && version.matches("\"\\d{1,18}\"")) {
      return Long.parseLong(version.substring(1, version.length() - 1));
    }
    throw new BadRequestException(USAGE);
  }

  /** Reads at most one byte more than the maximum, to limit the memory of a request. */
  private CompletableFuture<Response> write(String key, long expected, HttpExchange exchange)
      throws IOException {
    byte[] value = exchange.getRequestBody().readNBytes(KeyValueCommand.MAX_VALUE + 1);
    KeyValueCommand change =
        exchange.getRequestMethod().equals("PUT")
            ? new KeyValueCommand.Put(key, value, expected)
            : new KeyValueCommand.Append(key, value, expected);
    boolean fits =
        value.length <= KeyValueCommand.MAX_VALUE
            && change.encode().length <= node.maxCommandBytes();
    return fits ? propose(change) : tooLarge().now();
  }

  private Response tooLarge() {
    int max = Math.min(KeyValueCommand.MAX_VALUE, node.maxCommandBytes() - KeyValueCommand.MAX_KEY);
    return Response.of(HttpService.TOO_LARGE, "a value must not exceed " + max + " bytes");
  }

  private CompletableFuture<Response> propose(KeyValueCommand change) {
    return node.requireVersion(change.since())
        .thenCompose(active -> KeyValueStore.CODEC.send(change, node::propose))
        .thenApply(this::response);
  }

  private Response response(KeyValueResult result) {
    long version = result.version();
    return switch (result.result()) {
      case DONE ->
          version == KeyValueCommand.ABSENT
              ? Response.of(HttpService.NOT_FOUND, "the key does not exist")
              : new Response(HttpService.OK, headers(version), new byte[0]);
      case CONFLICT ->
          version == KeyValueCommand.ABSENT
              ? Response.of(HttpService.CONFLICT, "the key does not exist")
              : new Response(HttpService.CONFLICT, headers(version), new byte[0]);
      case TOO_LARGE -> tooLarge();
    };
  }

  private Response found(KeyValueStore.Versioned found) {
    return found == null
        ? Response.of(HttpService.NOT_FOUND, "the key does not exist")
        : new Response(HttpService.OK, headers(found.version()), found.value());
  }

  private Response stale(StaleRead<KeyValueStore.Versioned> read) {
    Response found = found(read.value());
    String age = read.age() == null ? "unknown" : Long.toString(read.age().toMillis());
    Map<String, String> headers = new HashMap<>(found.headers());
    headers.put(AGE, age);
    return new Response(found.code(), headers, found.body());
  }

  /** The token is taken after the read or write, so it covers at least that version. */
  private Map<String, String> headers(long version) {
    return Map.of(VERSION, "\"" + version + "\"", TOKEN, node.token().toString());
  }
}
