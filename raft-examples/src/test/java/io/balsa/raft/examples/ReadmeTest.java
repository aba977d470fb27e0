package io.balsa.raft.examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Code blocks in the documentation are copies of compiled classes. */
class ReadmeTest {
  private static final Path COUNTER = Path.of("src/main/java/io/balsa/raft/examples/Counter.java");
  private static final String BEGIN = "// README begins\n";
  private static final String END = "// README ends\n";
  private static final String FENCE = "```java\n";

  @Test
  void readmeContainsTheCounter() throws IOException {
    String readme = Files.readString(Path.of("../README.md"));
    assertThat(between(readme, FENCE, "```\n"))
        .as("the first Java block of README.md, against " + COUNTER)
        .isEqualTo(between(Files.readString(COUNTER), BEGIN, END));
  }

  @Test
  void pagesBeginWithTheirExamples() throws IOException {
    assertBeginsWith("client.md", "CounterFromOutside.java");
    assertBeginsWith("coordination.md", "Invoices.java");
    assertBeginsWith("listeners.md", "ExpiredOrders.java");
  }

  private static void assertBeginsWith(String page, String file) throws IOException {
    Path example = COUNTER.resolveSibling(file);
    assertThat(between(Files.readString(Path.of("../docs", page)), FENCE, "```\n"))
        .as("the first Java block of docs/%s, against %s", page, example)
        .isEqualTo(
            between(
                Files.readString(example),
                "// docs/" + page + " begins\n",
                "// docs/" + page + " ends\n"));
  }

  @Test
  void upgradingPageContainsTheStateMachine() throws IOException {
    Path machine = Path.of("src/test/java/io/balsa/raft/examples/VersionedSettings.java");
    String page = Files.readString(Path.of("../docs/upgrading.md"));
    String code =
        between(
            Files.readString(machine),
            "// docs/upgrading.md begins\n",
            "\n  // docs/upgrading.md ends\n");
    assertThat(page.replaceAll("(?m)^   ", ""))
        .as("a Java block of docs/upgrading.md, against " + machine)
        .contains(FENCE + code.replaceAll("(?m)^  ", "") + "```\n");
  }

  @Test
  void pagesContainTheirExamples() throws IOException {
    String tests = "src/test/java/io/balsa/raft/examples/";
    assertContains("state-machines.md", tests + "Presence.java");
    assertContains("state-machines.md", tests + "PresenceTest.java");
    assertContains("state-machines.md", "../raft-testkit/" + tests + "PresenceRulesTest.java");
    assertContains("state-machines.md", "../raft-testkit/" + tests + "PresenceClusterTest.java");
    assertContains(
        "operations.md",
        "../raft-transport-netty/src/test/java/io/balsa/raft/transport/netty/CompanyCertificatesTest.java");
    assertContains(
        "upgrading.md", "../raft-testkit/src/test/java/io/balsa/raft/testkit/JsonUpgradeTest.java");
    assertContains("groups.md", tests + "GroupsGuideTest.java");
    assertContains("client.md", "src/main/java/io/balsa/raft/examples/Locks.java");
    assertContains("client.md", tests + "LocksFromOutsideTest.java");
    assertContains("coordination.md", tests + "ScheduledJobTest.java");
    assertContains("coordination.md", tests + "LostLockTest.java");
  }

  private static void assertContains(String page, String file) throws IOException {
    String code =
        between(
            Files.readString(Path.of(file)),
            "// docs/" + page + " begins\n",
            "// docs/" + page + " ends\n");
    assertThat(Files.readString(Path.of("../docs", page)))
        .as("a Java block of docs/%s, against %s", page, file)
        .contains(FENCE + code.stripIndent().stripTrailing() + "\n```\n");
  }

  private static String between(String text, String begin, String end) {
    assertThat(text).contains(begin);
    int from = text.indexOf(begin) + begin.length();
    return text.substring(from, text.indexOf(end, from));
  }
}
