package io.balsa.raft.examples.lecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses the page of {@code balsa ui} in Chromium, with a script in place of the tool. */
class ClusterPageIT {
  private static final Path FOLDER =
      Path.of("../../raft-extensions/cli/src/main/resources/io/balsa/raft/cli/page/");
  private static final Path RESOURCES = Path.of("src/test/resources");
  private static final String WORKS =
      "Balsa cluster: the cluster works | The cluster works. | voters respond | ✓ OK";

  @TempDir Path profile;

  @Test
  void showsRunningCluster() throws Exception {
    String page =
        Chromium.browse(profile, "--virtual-time-budget=1000", "--dump-dom", pageWith(""));

    assertThat(page)
        .contains("<strong>The cluster works, but does not survive the loss of another voter.")
        .contains("silent for 42 s", "<td colspan=\"7\">10.0.0.3:7001: connection refused")
        .contains("A write takes 3.1 ms, mostly on the disk")
        .contains("\"answer\">n1 became the leader in term 7, because n3")
        .contains("&lt;script&gt;");
  }

  @Test
  void showsOnlyCurrentVerdict() throws Exception {
    String script = Files.readString(RESOURCES.resolve("interrupt-updates.js"));

    List<String> report = Chromium.report(profile, pageWith(script));

    assertThat(report)
        .containsExactly(
            "healthy: " + WORKS,
            "stopped: Balsa cluster: state unknown | The state of the cluster is unknown.",
            "event: This page gets no data",
            "started: " + WORKS,
            "paused: Balsa cluster: not updated | Paused since | voters respond | ✓ OK",
            "continued: " + WORKS,
            "hidden: Balsa cluster: not updated | Not updated since | voters respond | ✓ OK",
            "visible: " + WORKS,
            "new state: ▲ of later release");
  }

  @Test
  void showsLongNodeIds() throws Exception {
    String address = pageWith(Files.readString(RESOURCES.resolve("check-names.js")));
    String frames =
        """
        <script>onmessage = event => document.body.append(event.data + '\\n');</script>
        <body><iframe src="%1$s" width="320"></iframe><iframe src="%1$s" width="390"></iframe>
        <iframe src="%1$s" width="1366" height="768"></iframe></body>
        """
            .formatted(address);
    Path sizes = Files.writeString(Chromium.TARGET.resolve("test-names.html"), frames);

    String page =
        Chromium.browse(
            profile, "--virtual-time-budget=5000", "--dump-dom", sizes.toUri().toString());

    assertThat(page).contains("320: readable", "390: readable", "1366: readable");
  }

  /** Writes a copy of the page that runs a script, and returns its address. */
  private static String pageWith(String script) throws IOException {
    String tool =
        "const cluster = %s; fetch = async () => ({json: async () => cluster});"
            .formatted(Files.readString(RESOURCES.resolve("cluster.json")));
    Path copy = Chromium.TARGET.resolve("test-live.html");
    Files.writeString(
        copy,
        Files.readString(FOLDER.resolve("live.html"))
            .replace(
                "<head>",
                "<head><meta charset=\"utf-8\"><base href=\"%s\"><script>%s</script>"
                    .formatted(FOLDER.toRealPath().toUri(), tool))
            .replace("</body>", "<script>" + script + "</script></body>"));
    return copy.toUri().toString();
  }
}
