package io.balsa.raft.examples.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.coordination.Coordination;
import io.balsa.raft.coordination.CoordinationState;
import io.balsa.raft.coordination.Grant;
import io.balsa.raft.examples.common.HttpNode;
import io.balsa.raft.examples.common.HttpService;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The HTTP interface of the lock service, with a one-node cluster. */
class LockHttpTest {
  @TempDir private Path directory;
  private HttpNode node;

  /** Has its own session, like another process. */
  private Coordination other;

  @BeforeEach
  void start() throws Exception {
    CoordinationState state = new CoordinationState();
    node = HttpNode.start(directory, state, 1, _ -> () -> 0, n -> new LockHttp(Coordination.of(n)));
    other = Coordination.of(node.node(), state);
  }

  @AfterEach
  void stop() {
    other.close();
    node.close();
  }

  private static long token(HttpResponse<String> response) {
    assertThat(response.statusCode()).as(response.body()).isEqualTo(HttpService.OK);
    return Long.parseLong(response.body().strip());
  }

  @Test
  void acquiresAndReleasesLocks() throws Exception {
    long first = token(node.send("POST", "/locks/a"));
    assertThat(token(node.send("POST", "/locks/a"))).as("of the same process").isEqualTo(first);
    assertThat(node.send("GET", "/locks").body().strip()).isEqualTo("a: token " + first);
    assertThat(other.lock("a").tryAcquire()).isNull();
    assertThat(node.send("DELETE", "/locks/a").statusCode()).isEqualTo(HttpService.OK);
    assertThat(node.send("DELETE", "/locks/a").statusCode()).isEqualTo(HttpService.CONFLICT);
    assertThat(node.send("GET", "/locks").body().strip()).isEmpty();
    assertThat(other.lock("a").acquire().token()).isGreaterThan(first);
  }

  @Tag("slow")
  @Test
  void waitsUntilTheLockIsReleased() throws Exception {
    Grant first = other.lock("a").acquire();
    assertThat(node.send("POST", "/locks/a").statusCode()).isEqualTo(HttpService.CONFLICT);
    assertThat(node.send("POST", "/locks/a?wait=1").statusCode()).isEqualTo(HttpService.CONFLICT);
    CompletableFuture<HttpResponse<String>> second = node.sendAsync("POST", "/locks/a?wait=600");
    first.close();
    assertThat(token(second.join())).isGreaterThan(first.token());
  }

  @Test
  void refusesInvalidRequests() throws Exception {
    for (String request :
        new String[] {
          "POST /locks/",
          "POST /locks/a?wait=-1",
          "POST /locks/a?wait=long",
          "PUT /locks/a",
          "DELETE /locks/" + "a".repeat(1001),
          "GET /locks/a",
          "GET /"
        }) {
      String[] words = request.split(" ");
      assertThat(node.send(words[0], words[1]).statusCode())
          .as(request)
          .isEqualTo(HttpService.BAD_REQUEST);
    }
  }
}
