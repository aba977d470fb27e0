package io.balsa.raft.examples.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.examples.common.ExitCode;
import io.balsa.raft.examples.common.HttpNode;
import io.balsa.raft.examples.common.Outcome;
import io.balsa.raft.examples.demo.RemoteNode;
import io.balsa.raft.examples.demo.RemoteStore;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The HTTP interface and the command-line client of the key-value store, with a one-node cluster.
 */
class KeyValueHttpTest {
  @TempDir private Path directory;
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();
  private HttpNode node;

  @BeforeEach
  void start() throws Exception {
    KeyValueStore store = new KeyValueStore();
    node =
        HttpNode.start(
            directory, store, KeyValueStore.VERSION, KeyValueHttp::keyCount, KeyValueHttp::new);
  }

  @AfterEach
  void stop() {
    node.close();
  }

  @Test
  void putsReadsAndDeletesAKey() throws Exception {
    HttpResponse<String> put = send(request("/keys/a").PUT(BodyPublishers.ofString("one")));
    assertThat(put.statusCode()).isEqualTo(200);
    HttpResponse<String> get = send(request("/keys/a"));
    assertThat(get.statusCode()).isEqualTo(200);
    assertThat(get.body()).isEqualTo("one");
    assertThat(etag(get)).isEqualTo(etag(put)).matches("\"\\d+\"");
    HttpResponse<String> delete = send(request("/keys/a").DELETE());
    assertThat(delete.statusCode()).isEqualTo(200);
    assertThat(send(request("/keys/a")).statusCode()).isEqualTo(404);
    assertThat(send(request("/keys/a").DELETE()).statusCode()).isEqualTo(404);
  }

  @Test
  void supportsConditionalWrites() throws Exception {
    HttpRequest.Builder create = request("/keys/a").header("If-None-Match", "*");
    HttpResponse<String> first = send(create.copy().PUT(BodyPublishers.ofString("1")));
    assertThat(first.statusCode()).isEqualTo(200);
    HttpResponse<String> again = send(create.PUT(BodyPublishers.ofString("2")));
    assertThat(again.statusCode()).isEqualTo(412);
    assertThat(etag(again)).isEqualTo(etag(first));
    HttpRequest.Builder match = request("/keys/a").header("If-Match", etag(first));
    assertThat(send(match.copy().PUT(BodyPublishers.ofString("3"))).statusCode()).isEqualTo(200);
    assertThat(send(match.copy().PUT(BodyPublishers.ofString("4"))).statusCode()).isEqualTo(412);
    assertThat(send(match.DELETE()).statusCode()).isEqualTo(412);
    assertThat(send(request("/keys/a")).body()).isEqualTo("3");
    HttpResponse<String> absent =
        send(request("/keys/b").header("If-Match", "\"1\"").PUT(BodyPublishers.ofString("5")));
    assertThat(absent.statusCode()).isEqualTo(412);
    assertThat(absent.headers().firstValue("ETag")).isEmpty();
  }

  @Test
  void supportsAllReadModes() throws Exception {
    HttpResponse<String> put = send(request("/keys/a").PUT(BodyPublishers.ofString("one")));
    String token = put.headers().firstValue("Read-Token").orElseThrow();
    assertThat(send(request("/keys/a?read=lease")).body()).isEqualTo("one");
    assertThat(send(request("/keys/a?after=" + token)).body()).isEqualTo("one");
    HttpResponse<String> stale = send(request("/keys/a?read=stale"));
    assertThat(stale.body()).isEqualTo("one");
    assertThat(stale.headers().firstValue("Read-Age").orElseThrow()).matches("\\d+|unknown");
    assertThat(send(request("/keys/b?read=stale")).statusCode()).isEqualTo(404);
    String tokenOfAnotherCluster = "after=00000000-0000-0000-0000-000000000001@1";
    for (String query :
        new String[] {"read=other", "after=", "after=x@1", tokenOfAnotherCluster, "lease"}) {
      assertThat(send(request("/keys/a?" + query)).statusCode()).as(query).isEqualTo(400);
    }
  }

  @Test
  void acceptsAnyTextAsKey() throws Exception {
    for (String key : new String[] {"a/b", "a b+c", "ü€𝄞", "%2F", "?&#"}) {
      RemoteStore store = store();
      assertThat(store.put(key, key.getBytes(UTF_8), KeyValueCommand.ANY))
          .isInstanceOf(Outcome.Executed.class);
      assertThat(store.get(key))
          .isInstanceOfSatisfying(
              Outcome.Executed.class,
              e -> assertThat(e.value().toString()).as(key).contains("Versioned"));
    }
  }

  @Test
  void appendsToValue() throws Exception {
    node.node().ready().join();
    send(request("/keys/a").PUT(BodyPublishers.ofString("one")));
    HttpResponse<String> append = send(request("/keys/a").POST(BodyPublishers.ofString("two")));
    assertThat(append.statusCode()).as(append.body()).isEqualTo(200);
    assertThat(run("append", "a", "three")).isEqualTo(ExitCode.OK);
    assertThat(send(request("/keys/a")).body()).isEqualTo("onetwothree");
    byte[] largest = new byte[KeyValueCommand.MAX_VALUE];
    assertThat(send(request("/keys/a").POST(BodyPublishers.ofByteArray(largest))).statusCode())
        .isEqualTo(413);
  }

  @Test
  void acceptsEmptyValue() throws Exception {
    send(request("/keys/a").PUT(BodyPublishers.noBody()));
    HttpResponse<String> get = send(request("/keys/a"));
    assertThat(get.statusCode()).isEqualTo(200);
    assertThat(get.body()).isEmpty();
  }

  @Test
  void rejectsInvalidAndTooLargeRequests() throws Exception {
    byte[] largest = new byte[KeyValueCommand.MAX_VALUE];
    assertThat(send(request("/keys/a").PUT(BodyPublishers.ofByteArray(largest))).statusCode())
        .isEqualTo(200);
    byte[] larger = new byte[KeyValueCommand.MAX_VALUE + 1];
    HttpResponse<String> tooLarge =
        send(request("/keys/a").PUT(BodyPublishers.ofByteArray(larger)));
    assertThat(tooLarge.statusCode()).isEqualTo(413);
    assertThat(tooLarge.body()).contains("exceed");
    assertThat(send(request("/keys/" + "k".repeat(1025))).statusCode()).isEqualTo(400);
    assertThat(send(request("/keys/")).statusCode()).isEqualTo(400);
    assertThat(send(request("/keys/%ff")).statusCode()).isEqualTo(400);
    assertThat(send(request("/other")).statusCode()).isEqualTo(400);
    HttpRequest.Builder unknown = request("/keys/a").method("PATCH", BodyPublishers.noBody());
    assertThat(send(unknown).statusCode()).isEqualTo(400);
    for (String version : new String[] {"1", "\"x\"", "\"-1\"", "*", "\"9999999999999999999\""}) {
      HttpRequest.Builder bad = request("/keys/a").header("If-Match", version);
      assertThat(send(bad.DELETE()).statusCode()).as(version).isEqualTo(400);
    }
  }

  @Test
  void closedNodeReportsNotExecuted() throws Exception {
    send(request("/keys/a").PUT(BodyPublishers.ofString("1")));
    assertThat(send(request("/status")).body()).contains("health: OK", "value: 1");
    node.node().close();
    HttpResponse<String> put = send(request("/keys/a").PUT(BodyPublishers.ofString("2")));
    assertThat(put.statusCode()).isEqualTo(410);
    assertThat(put.body()).contains("not executed");
    assertThat(store().get("a")).isInstanceOf(Outcome.NotExecuted.class);
    assertThat(send(request("/status")).body()).contains("health: CLOSED", "value: 1");
  }

  @Test
  void supportsAllCommandsOnTheCommandLine() {
    assertThat(run("put", "a", "one")).isEqualTo(ExitCode.OK);
    String version = out.toString(UTF_8).strip();
    assertThat(run("get", "a")).isEqualTo(ExitCode.OK);
    assertThat(out.toString(UTF_8)).isEqualToNormalizingNewlines("one\n");
    run("get", "a", "--with-version");
    assertThat(out.toString(UTF_8)).isEqualToNormalizingNewlines(version + " one\n");
    assertThat(run("cas", "a", "0", "two")).isEqualTo(ExitCode.CONFLICT);
    assertThat(err.toString(UTF_8)).contains(version);
    assertThat(run("cas", "a", version, "two")).isEqualTo(ExitCode.OK);
    assertThat(run("cas", "b", "7", "two")).isEqualTo(ExitCode.CONFLICT);
    assertThat(err.toString(UTF_8)).contains("does not exist");
    assertThat(run("cas", "b", "0", "two")).isEqualTo(ExitCode.OK);
    assertThat(run("delete", "a", "--version", version)).isEqualTo(ExitCode.CONFLICT);
    assertThat(run("delete", "a")).isEqualTo(ExitCode.OK);
    assertThat(run("get", "a")).isEqualTo(ExitCode.CONFLICT);
    assertThat(run("delete", "a")).isEqualTo(ExitCode.CONFLICT);
  }

  @Test
  void commandLineRejectsInvalidArguments() {
    assertThat(run("put", "", "x")).isEqualTo(ExitCode.USAGE);
    assertThat(run("put", "a", "x".repeat(KeyValueCommand.MAX_VALUE + 1)))
        .isEqualTo(ExitCode.USAGE);
    assertThat(run("cas", "a", "-1", "x")).isEqualTo(ExitCode.USAGE);
    assertThat(run("cas", "a", "one", "x")).isEqualTo(ExitCode.USAGE);
    assertThat(run("increment")).isEqualTo(ExitCode.USAGE);
    assertThat(err.toString(UTF_8)).doesNotContain("\tat ");
  }

  @Test
  void commandLineRejectsInvalidUtf8() {
    assertThat(run("put", "a", "gr\uFFFD\uFFFD")).isEqualTo(ExitCode.USAGE);
    assertThat(err.toString(UTF_8)).contains("LC_ALL");
    assertThat(run("put", "a", "gr\uD800")).isEqualTo(ExitCode.USAGE);
    assertThat(run("get", "a")).isEqualTo(ExitCode.CONFLICT);
  }

  @Test
  void commandLineRejectsNegativeVersion() {
    run("put", "a", "one");
    for (String version : new String[] {"-1", "-7"}) {
      assertThat(run("delete", "a", "--version=" + version)).isEqualTo(ExitCode.USAGE);
      assertThat(err.toString(UTF_8)).contains(version);
    }
    assertThat(run("get", "a")).isEqualTo(ExitCode.OK);
  }

  private int run(String... args) {
    out.reset();
    err.reset();
    String[] all = java.util.Arrays.copyOf(args, args.length + 1);
    all[args.length] = "--cluster=" + node.raftAddress();
    return KeyValueClient.run(new PrintStream(out, true), new PrintStream(err, true), all);
  }

  private RemoteStore store() {
    return new RemoteStore(
        new RemoteNode(node.httpAddress(), RemoteNode.httpClient(), RemoteNode.TIMEOUT));
  }

  private HttpRequest.Builder request(String path) {
    return node.request(path);
  }

  private HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
    return node.send(request);
  }

  private static String etag(HttpResponse<String> response) {
    return response.headers().firstValue("ETag").orElseThrow();
  }
}
