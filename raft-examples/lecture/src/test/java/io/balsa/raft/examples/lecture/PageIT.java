package io.balsa.raft.examples.lecture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.raft.examples.lecture.build.BuiltPage;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses the built page, and that of {@code balsa ui}, in Chromium. */
class PageIT {
  private static final Path TARGET = Path.of("target").toAbsolutePath();
  private static final Path PICTURE = Path.of("../../docs/consensus/page.png");
  private static final int MAX_PICTURE_BYTES = 250_000;
  private static final Pattern NODE = Pattern.compile("\"id\":\"n\\d");
  private static String chromium;

  @TempDir Path profile;

  @BeforeAll
  static void findChromium() {
    chromium =
        Stream.of("google-chrome", "chromium") // the latter needs more rights on Ubuntu
            .flatMap(
                name ->
                    Stream.of(System.getenv("PATH").split(File.pathSeparator))
                        .map(folder -> Path.of(folder, name)))
            .filter(Files::isExecutable)
            .map(Path::toString)
            .findFirst()
            .orElse(null);
    assumeTrue(chromium != null, "requires Chromium");
  }

  /** The same link gives the same state in the browser and on the JVM. */
  @Test
  void playsAllScenarios() throws Exception {
    String script = Files.readString(Path.of("src/test/resources/play-scenarios.js"));

    String page = browse("--dump-dom", pageWith(script));

    List<String[]> scenarios =
        page.lines().filter(line -> line.contains("%2F")).map(line -> line.split(" ")).toList();
    assertThat(scenarios).as("before and after the buttons of 20 scenarios").hasSize(40);
    for (String[] scenario : scenarios) {
      Page expected = new Page();
      expected.open(decode(scenario[0]));
      assertThat(decode(scenario[1])).isEqualTo(expected.view());
      assertThat(scenario[2]).isEqualTo("" + NODE.matcher(expected.view()).results().count());
    }
  }

  /** Each size is a frame of the test page, and reports the scenarios with a node out of sight. */
  @Test
  void showsNetworkWithoutScrolling() throws Exception {
    String address = pageWith(Files.readString(Path.of("src/test/resources/find-hidden-nodes.js")));
    Path sizes = TARGET.resolve("test-sizes.html");
    Files.writeString(
        sizes,
        """
        <script>onmessage = event => document.body.append(event.data + '\\n');</script>
        <body><iframe src="%1$s" width="390" height="664"></iframe>
        <iframe src="%1$s" width="1366" height="657"></iframe>
        <iframe src="%1$s" width="1920" height="1080"></iframe></body>
        """
            .formatted(address));

    String page = browse("--virtual-time-budget=5000", "--dump-dom", sizes.toUri().toString());

    assertThat(page).contains("390 hides: none", "1366 hides: none", "1920 hides: none");
  }

  /** The browser may have started the first frame before the page started to play. */
  @Test
  void firstFrameDoesNotTurnTimeBack() throws Exception {
    String script = "seek(state.start); play(); tick(last - 500); document.title = `at ${time}`;";

    String page = browse("--dump-dom", pageWith(script + "stopClock();"));

    assertThat(page).contains("<title>at " + storyStart() + "</title>");
  }

  private static String storyStart() {
    Page story = new Page();
    story.open("raft/story");
    return story.link().substring("raft/story/".length());
  }

  /** The page of {@code balsa ui}, without a cluster behind it. */
  @Test
  void showsRunningCluster() throws Exception {
    String folder =
        Path.of("../../raft-extensions/cli/src/main/resources/io/balsa/raft/cli/page/")
            .toRealPath()
            .toUri()
            .toString();
    String response = Files.readString(Path.of("src/test/resources/cluster.json"));
    Path copy = TARGET.resolve("test-live.html");
    Files.writeString(
        copy,
        Files.readString(Path.of(URI.create(folder + "live.html")))
            .replace("<head>", "<head><base href=\"" + folder + "\">")
            .replace(
                "<body>",
                "<body><script>fetch = async url => new Response(url === 'groups' ? '[]' : `"
                    + response
                    + "`);</script>"));

    String page = browse("--virtual-time-budget=1000", "--dump-dom", copy.toUri().toString());

    assertThat(page)
        .contains("<strong>The cluster works, but does not survive the loss of another voter.")
        .contains(
            "silent for 42 s", "connection refused", "A write takes 3.1 ms, mostly on the disk")
        .contains("because n3, the leader of term 6, was paused for 2100 ms")
        .contains("&lt;script&gt;");
  }

  @Test
  void opensDroppedTranscript() throws Exception {
    Path transcripts = Path.of("../../raft-core/src/test/resources/transcripts");
    String script =
        """
        const data = new DataTransfer();
        data.items.add(new File([`%s`], 'split_vote.txt'));
        dispatchEvent(new DragEvent('drop', {dataTransfer: data}));
        """
            .formatted(Files.readString(transcripts.resolve("split_vote.txt")));

    String page = browse("--virtual-time-budget=1000", "--dump-dom", pageWith(script));

    assertThat(page).contains("<span>cluster n1 n2 n3 n4</span>", "<b>n4</b>");
  }

  /** Writes a copy of the page that runs a script, and returns its address. */
  private static String pageWith(String script) throws IOException {
    Path copy = TARGET.resolve("test-page.html");
    Files.writeString(
        copy,
        Files.readString(BuiltPage.FILE)
            .replace("</body>", "<script>" + script + "</script></body>"));
    return copy.toUri().toString();
  }

  private static String decode(String text) {
    return URLDecoder.decode(text, StandardCharsets.UTF_8);
  }

  /** Takes the picture for the README. To replace that picture, delete it and run this test. */
  @Test
  void showsARun() throws Exception {
    Path picture = TARGET.resolve("page.png");
    String link = "#raft/commit/290";

    browse(
        "--virtual-time-budget=1000",
        "--window-size=1280,768",
        "--hide-scrollbars",
        "--force-prefers-reduced-motion", // otherwise, texts may still appear
        "--screenshot=" + picture,
        BuiltPage.FILE.toRealPath().toUri() + link);

    assertThat(Files.size(picture)).isBetween(20_000L, (long) MAX_PICTURE_BYTES);
    if (Files.notExists(PICTURE)) {
      Files.copy(picture, PICTURE);
    }
  }

  private String browse(String... arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(chromium, "--headless", "--disable-gpu"));
    if (System.getProperty("user.name").equals("root")) {
      command.add("--no-sandbox"); // otherwise, Chromium does not start
    }
    command.add("--user-data-dir=" + profile);
    command.addAll(List.of(arguments));
    Path output = TARGET.resolve("chromium.out");
    Process browser =
        new ProcessBuilder(command)
            .redirectOutput(output.toFile())
            .redirectError(TARGET.resolve("chromium.err").toFile())
            .start();
    boolean isDone = browser.waitFor(20, TimeUnit.MINUTES);
    browser.descendants().forEach(ProcessHandle::destroyForcibly);
    browser.destroyForcibly();
    assertThat(isDone).as("Chromium ended").isTrue();
    return Files.readString(output);
  }
}
