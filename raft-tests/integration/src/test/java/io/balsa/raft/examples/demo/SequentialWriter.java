package io.balsa.raft.examples.demo;

import io.balsa.raft.examples.common.HttpService;
import io.balsa.raft.examples.common.Outcome;
import io.balsa.raft.examples.kv.KeyValueHttp;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/**
 * Writes increasing numbers to a key of its own and reads them elsewhere. A read with the token of
 * the write must return the number. A stale read must not be older than it claims.
 *
 * <ul>
 *   <li>After an unknown outcome it continues with a new key.
 * </ul>
 */
final class SequentialWriter {
  private static final long MILLI = 1_000_000;

  private final Supplier<RemoteNode> nodes;
  private final String prefix;
  private final TreeMap<Long, Long> acknowledged = new TreeMap<>();
  private final List<String> problems = new CopyOnWriteArrayList<>();
  private int volume;
  private long number;

  /**
   * Creates a writer.
   *
   * @param nodes returns any node, a different one at each call
   * @param prefix the common prefix of all keys
   */
  SequentialWriter(Supplier<RemoteNode> nodes, String prefix) {
    this.nodes = nodes;
    this.prefix = prefix;
  }

  /** Wrong results. */
  List<String> problems() {
    return problems;
  }

  private String path() {
    return KeyValueHttp.PATH + prefix + volume;
  }

  /** Writes and reads the next number; returns the number of responses. */
  int turn() throws InterruptedException {
    number++;
    RemoteNode node = nodes.get();
    HttpRequest put = node.request(path()).PUT(BodyPublishers.ofString("" + number)).build();
    Outcome<String> outcome =
        node.send(put, response -> new Outcome.Executed<>(header(response, KeyValueHttp.TOKEN)));
    int responses = 0;
    if (outcome instanceof Outcome.Executed<String> executed) {
      acknowledged.put(System.nanoTime(), number);
      responses = 1 + readAfter(executed.value());
    } else if (outcome instanceof Outcome.Unknown) {
      volume++;
      acknowledged.clear();
    }
    return responses + readStale();
  }

  private static String header(HttpResponse<?> response, String name) {
    return response.headers().firstValue(name).orElse("none");
  }

  private int readAfter(String token) throws InterruptedException {
    RemoteNode node = nodes.get();
    HttpRequest get = node.request(path() + "?" + KeyValueHttp.AFTER + token).build();
    Outcome<Long> outcome = node.send(get, response -> new Outcome.Executed<>(read(response)));
    if (!(outcome instanceof Outcome.Executed<Long> executed)) {
      return 0;
    }
    if (executed.value() != number) {
      problems.add(
          path()
              + " has "
              + executed.value()
              + " at "
              + node.address()
              + " after "
              + token
              + ", which stands for "
              + number);
    }
    return 1;
  }

  /** Returns the number in a response, or 0 if the key is missing. */
  private static long read(HttpResponse<byte[]> response) {
    return response.statusCode() == HttpService.NOT_FOUND
        ? 0
        : Long.parseLong(new String(response.body(), StandardCharsets.UTF_8));
  }

  private int readStale() throws InterruptedException {
    long begin = System.nanoTime();
    RemoteNode node = nodes.get();
    HttpRequest get = node.request(path() + "?" + KeyValueHttp.STALE_READ).build();
    Outcome<Long> outcome =
        node.send(
            get,
            response -> {
              judge(node, begin, read(response), header(response, KeyValueHttp.AGE));
              return new Outcome.Executed<>(0L);
            });
    return outcome instanceof Outcome.Executed ? 1 : 0;
  }

  private void judge(RemoteNode node, long begin, long seen, String age) {
    if (age.equals("unknown")) {
      return;
    }
    long oldest = begin - (Long.parseLong(age) + 1) * MILLI; // the reported age is rounded down
    Map.Entry<Long, Long> owed = acknowledged.floorEntry(oldest);
    if (owed != null && seen < owed.getValue()) {
      problems.add(
          path()
              + " has "
              + seen
              + " at "
              + node.address()
              + ", said to be no older than "
              + age
              + " ms, but "
              + owed.getValue()
              + " was acknowledged before that");
    }
  }
}
