package io.balsa.raft.examples.guide;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.examples.demo.FreePorts;
import io.balsa.raft.testkit.internal.Await;
import io.balsa.raft.transport.netty.certificates.Authority;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ServerTest {
  private final Authority authority = new Authority("orders");
  private final List<Process> processes = new ArrayList<>();

  @TempDir Path directory;

  @AfterEach
  void kill() {
    processes.forEach(process -> process.destroyForcibly().onExit().join());
  }

  @Test
  void isLiveAloneAndReadyWithAMajority() throws Exception {
    Files.writeString(directory.resolve("authorities.pem"), authority.certificate());
    List<Integer> ports = FreePorts.find(4);
    String members = "n1=localhost:%d,n2=localhost:%d".formatted(ports.get(0), ports.get(1));

    start("n1", members, ports.get(0), ports.get(2));
    Await.until("n1 is live", () -> status(ports.get(2), "/live") == 200);
    assertThat(status(ports.get(2), "/ready")).isEqualTo(503);

    Process second = start("n2", members, ports.get(1), ports.get(3));
    Await.until("n1 is ready", () -> status(ports.get(2), "/ready") == 200);

    second.destroy();
    assertThat(second.waitFor(1, TimeUnit.MINUTES)).isTrue();
    Await.until("n1 has lost its majority", () -> status(ports.get(2), "/ready") == 503);
    assertThat(status(ports.get(2), "/live")).isEqualTo(200);
  }

  private Process start(String id, String members, int port, int httpPort) throws IOException {
    authority.issue("raft://orders/node/" + id).writeTo(directory, id);
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    ProcessBuilder process =
        new ProcessBuilder(
                java, "-cp", System.getProperty("java.class.path"), Server.class.getName())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve(id + ".log").toFile());
    process
        .environment()
        .putAll(
            Map.of(
                "NODE_ID",
                id,
                "KEYS",
                directory.toString(),
                "MEMBERS",
                members,
                "DATA",
                directory.resolve(id).toString(),
                "LISTEN",
                "localhost:" + port,
                "HTTP_PORT",
                String.valueOf(httpPort)));
    if (id.equals("n1")) { // one permission is enough
      process
          .environment()
          .put("BOOTSTRAP_UNTIL", LocalDate.now(ZoneOffset.UTC).plusDays(1).toString());
    }
    processes.add(process.start());
    return processes.getLast();
  }

  /** Returns 0 while the server does not listen yet. */
  private static int status(int port, String path) {
    try {
      var url = URI.create("http://localhost:" + port + path).toURL();
      return ((HttpURLConnection) url.openConnection()).getResponseCode();
    } catch (IOException _) {
      return 0;
    }
  }
}
