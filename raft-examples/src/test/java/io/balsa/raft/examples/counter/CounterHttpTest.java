package io.balsa.raft.examples.counter;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.examples.common.HttpNode;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The HTTP interface of the counter, with a one-node cluster. */
class CounterHttpTest {
  @TempDir private Path directory;
  private HttpNode node;

  @BeforeEach
  void start() throws Exception {
    PublishedCounter counter = new PublishedCounter();
    node = HttpNode.start(directory, counter, 1, _ -> counter::value, CounterHttp::new);
  }

  @AfterEach
  void stop() {
    node.close();
  }

  @Test
  void addsTheNumberInTheQuery() throws Exception {
    assertThat(increment("?by=5", "").body()).isEqualTo("5\n");
    assertThat(increment("", "").body()).isEqualTo("6\n");
    assertThat(increment("?by=many", "").statusCode()).isEqualTo(400);
  }

  @Test
  void rejectsNumberInTheBody() throws Exception {
    HttpResponse<String> refused = increment("", "by=7");
    assertThat(refused.statusCode()).isEqualTo(400);
    assertThat(refused.body()).contains("POST /increment?by=");
    assertThat(increment("?by=0", "").body()).isEqualTo("0\n");
  }

  private HttpResponse<String> increment(String query, String body) throws Exception {
    return node.send(node.request("/increment" + query).POST(BodyPublishers.ofString(body)));
  }
}
