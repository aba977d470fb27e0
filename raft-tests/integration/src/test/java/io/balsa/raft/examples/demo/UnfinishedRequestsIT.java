package io.balsa.raft.examples.demo;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients that never finish their requests do not block others for long. */
class UnfinishedRequestsIT {
  private static final int AS_MANY_AS_THREADS = 8;
  private static final String BEGINNING =
      "POST /members HTTP/1.1\r\nContent-Length: 100\r\nExpect: 100-continue\r\n\r\nadd";

  @TempDir private Path directory;
  private final List<Socket> clients = new ArrayList<>();

  @AfterEach
  void end() throws IOException {
    for (Socket client : clients) {
      client.close();
    }
  }

  @Test
  void closesIncompleteRequests() throws Exception {
    try (NodeProcess node = TestClusters.configure(directory).nodes().get(0)) {
      node.start();
      node.awaitReady();
      for (int i = 0; i < AS_MANY_AS_THREADS; i++) {
        Socket client = new Socket("127.0.0.1", node.config().httpPort());
        clients.add(client);
        client.getOutputStream().write(BEGINNING.getBytes(UTF_8));
        assertThat(client.getInputStream().read()).as("a thread goes on reading").isEqualTo('H');
      }
      RemoteNode remote = node.remote(RemoteNode.httpClient(), RemoteNode.TIMEOUT);
      Await.until("a response", () -> remote.status().id().equals("n1"));
    }
  }
}
