package io.balsa.raft.examples.lecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.examples.lecture.build.BuiltPage;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses the built page in Chromium. */
class PageIT {
  private static final Path TARGET = Chromium.TARGET;
  private static final Path PICTURE = Path.of("../../docs/consensus/page.png");
  private static final int MAX_PICTURE_BYTES = 250_000;
  private static final Pattern NODE = Pattern.compile("\"id\":\"n\\d");

  @TempDir Path profile;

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

  /** Space between the letters stands for a wider font than this machine has. */
  @ParameterizedTest
  @ValueSource(strings = {"normal", "1.5px"})
  void isUsableInSmallAndShortWindows(String spacing) throws Exception {
    String script = Files.readString(Path.of("src/test/resources/check-layout.js"));
    String address = pageWith("body.style.letterSpacing = '" + spacing + "';" + script);
    List<String> sizes =
        List.of(
            "320x568",
            "360x560",
            "375x553",
            "390x664",
            "667x375",
            "768x1024",
            "844x390",
            "1280x550",
            "1366x650");
    StringBuilder frames =
        new StringBuilder(
            """
            <script>
            const lines = [];
            onmessage = event => lines.push(event.data) === %d && (document.body.textContent = lines.join('\\n'));
            </script><body>
            """
                .formatted(sizes.size()));
    for (String size : sizes) {
      String[] sides = size.split("x");
      frames.append(
          "<iframe src='%s' width=%s height=%s></iframe>".formatted(address, sides[0], sides[1]));
    }
    Path page = Files.writeString(TARGET.resolve("test-sizes.html"), frames);

    assertThat(Chromium.report(profile, page.toUri().toString()))
        .containsExactlyInAnyOrderElementsOf(sizes.stream().map(s -> s + ": usable").toList());
  }

  @Test
  void keepsFocusAndPlace() throws Exception {
    String script = Files.readString(Path.of("src/test/resources/use-controls.js"));

    List<String> report = Chromium.report(profile, pageWith(script));

    assertThat(report)
        .startsWith(
            "Paxos: No value is decided yet.",
            "key: step 1 of Replication and commit",
            "focus: true",
            "same chapter: step 0");
    String address = pageWith("document.body.textContent = core.link();") + report.get(4);
    assertThat(Chromium.report(profile, address))
        .as("after a reload")
        .containsExactly(report.get(5));
  }

  @Test
  void multiPaxosRecoversFromPartition() throws Exception {
    String script =
        """
        const press = label => {
          [...$('actions').children].find(e => e.textContent === label).click();
          seek(state.now + 600);
        };
        ['Cut off the leader', 'Write', 'Repair all', 'Write'].forEach(press);
        const texts = selector => [...document.querySelectorAll(selector)].map(e => e.textContent);
        document.body.textContent = [texts('.role').sort(), texts('.log th small')].join('\\n');
        """;

    assertThat(Chromium.report(profile, pageWith(script) + "#multi-paxos/5.1/600"))
        .containsExactly(
            "acceptor,acceptor,acceptor,acceptor,leader",
            "x=1 y=2,x=1 y=2,x=1 y=2,x=1 y=2,x=1 y=2");
  }

  @Test
  void catchUpKeepsTheMajorityOfADecidedValue() throws Exception {
    String link =
        "#multi-paxos/5.1/600.stop.n5/1200.write.x=1/1800.stop.n4"
            + "/2400.mendall/2400.start.n4/2400.start.n5";
    String script =
        """
        let unmarked = 0;
        for (let to = 2400; to <= 3000; to += 5) {
          seek(to);
          if (!state.runs[0].slots[0].isCommitted) unmarked++;
        }
        document.body.textContent = [unmarked, $('quorums').textContent].join('\\n');
        """;

    List<String> report = Chromium.report(profile, pageWith(script) + link + "/2400");

    assertThat(report.getFirst()).as("moments without the mark of a decision").isEqualTo("0");
    assertThat(report.getLast()).contains("5 of 5 accepted x=1");
  }

  /** A leader would take a repeated command for decided, even if it is cut off. */
  @ParameterizedTest
  @ValueSource(strings = {"multi-paxos/5.1/600.write.x=1/1200", "multi-paxos/stable-leader"})
  void writeRepeatsNoEarlierCommand(String link) throws Exception {
    String script =
        """
        seek(state.end);
        const earlier = state.runs[0].nodes[0].log.map(entry => entry.text);
        [...$('actions').children].find(e => e.textContent === 'Write').click();
        document.body.textContent = [...earlier, core.link().match(/.=\\d+/g).at(-1)].join('\\n');
        """;

    assertThat(Chromium.report(profile, pageWith(script) + "#" + link))
        .hasSizeGreaterThan(1)
        .doesNotHaveDuplicates();
  }

  /** Space would press a button with the focus again, instead of pausing. */
  @Test
  void mouseLeavesNoFocusOnAButton() throws Exception {
    String script =
        """
        document.body.textContent = ['Write', 'Stop the leader', 'Play'].map(label => {
          const button = [...document.querySelectorAll('button')].find(e => e.textContent === label);
          button.focus();
          button.dispatchEvent(new MouseEvent('click', {bubbles: true, detail: 1}));
          stopClock();
          return document.activeElement.tagName;
        }).join('\\n');
        """;

    assertThat(Chromium.report(profile, pageWith(script) + "#raft/5.1/600"))
        .containsExactly("BODY", "BODY", "BODY");
  }

  @Test
  void reloadDuringFreePlayKeepsTheElectedLeader() throws Exception {
    String script =
        """
        requestAnimationFrame = frame => setTimeout(() => frame(performance.now()), 100);
        cancelAnimationFrame = clearTimeout;
        play();
        setTimeout(() => {
          open(decodeURIComponent(location.hash.slice(1)));
          document.body.textContent = runs[0].leader()?.id;
        }, 30000);
        """;

    assertThat(Chromium.report(profile, pageWith(script) + "#multi-paxos/5.1/600.stop.n5/600"))
        .containsExactly("n4");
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
    return Chromium.browse(profile, arguments);
  }
}
