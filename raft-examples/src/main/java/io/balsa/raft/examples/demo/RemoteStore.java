package io.balsa.raft.examples.demo;

import io.balsa.raft.examples.common.HttpService;
import io.balsa.raft.examples.common.Outcome;
import io.balsa.raft.examples.kv.KeyValueCommand;
import io.balsa.raft.examples.kv.KeyValueHttp;
import io.balsa.raft.examples.kv.KeyValueResult;
import io.balsa.raft.examples.kv.KeyValueStore;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.LongFunction;

/** Uses a key-value store through one node, over HTTP. Thread-safe; all methods block. */
public final class RemoteStore {
  private final RemoteNode node;

  public RemoteStore(RemoteNode node) {
    this.node = node;
  }

  /** Reads a key (linearizable). Retrying a read is always safe. */
  public Outcome<Optional<KeyValueStore.Versioned>> get(String key) throws InterruptedException {
    return get(key, "");
  }

  /** Reads a key with a lease: linearizable as long as the clocks of the nodes are accurate. */
  Outcome<Optional<KeyValueStore.Versioned>> getByLease(String key) throws InterruptedException {
    return get(key, "?" + KeyValueHttp.LEASE_READ);
  }

  private Outcome<Optional<KeyValueStore.Versioned>> get(String key, String query)
      throws InterruptedException {
    return node.send(
        node.request(path(key) + query).build(),
        response ->
            response.statusCode() == HttpService.NOT_FOUND
                ? new Outcome.Executed<>(Optional.empty())
                : versioned(
                    response,
                    version -> Optional.of(new KeyValueStore.Versioned(response.body(), version))));
  }

  /**
   * Sets the value of a key.
   *
   * @param expected the required version of the key, {@link KeyValueCommand#ABSENT} or {@link
   *     KeyValueCommand#ANY}
   */
  public Outcome<KeyValueResult> put(String key, byte[] value, long expected)
      throws InterruptedException {
    return node.send(
        request(key, expected).PUT(BodyPublishers.ofByteArray(value)).build(), this::result);
  }

  /** Adds bytes to the end of a value. */
  Outcome<KeyValueResult> append(String key, byte[] value) throws InterruptedException {
    return node.send(
        request(key, KeyValueCommand.ANY).POST(BodyPublishers.ofByteArray(value)).build(),
        this::result);
  }

  /**
   * Removes a key.
   *
   * @param expected the required version of the key, or {@link KeyValueCommand#ANY}
   */
  Outcome<KeyValueResult> delete(String key, long expected) throws InterruptedException {
    return node.send(request(key, expected).DELETE().build(), this::result);
  }

  private HttpRequest.Builder request(String key, long expected) {
    HttpRequest.Builder request = node.request(path(key));
    if (expected == KeyValueCommand.ABSENT) {
      request.header(KeyValueHttp.IF_ABSENT, KeyValueHttp.ANY);
    } else if (expected != KeyValueCommand.ANY) {
      request.header(KeyValueHttp.IF_VERSION, "\"" + expected + "\"");
    }
    return request;
  }

  private static String path(String key) {
    return KeyValueHttp.PATH + URLEncoder.encode(key, StandardCharsets.UTF_8).replace("+", "%20");
  }

  private Outcome<KeyValueResult> result(HttpResponse<byte[]> response) {
    boolean conflict = response.statusCode() == HttpService.CONFLICT;
    KeyValueResult.Result result =
        conflict ? KeyValueResult.Result.CONFLICT : KeyValueResult.Result.DONE;
    boolean absent = response.headers().firstValue(KeyValueHttp.VERSION).isEmpty();
    return absent && response.statusCode() != HttpService.OK
        ? new Outcome.Executed<>(new KeyValueResult(result, KeyValueCommand.ABSENT))
        : versioned(response, version -> new KeyValueResult(result, version));
  }

  private <T> Outcome<T> versioned(HttpResponse<byte[]> response, LongFunction<T> result) {
    String version = response.headers().firstValue(KeyValueHttp.VERSION).orElse("none");
    return version.matches("\"\\d{1,18}\"")
        ? new Outcome.Executed<>(
            result.apply(Long.parseLong(version.substring(1, version.length() - 1))))
        : new Outcome.Unknown<>(node.address() + " is not a node of a key-value store");
  }
}
