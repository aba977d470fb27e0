package io.balsa.raft.examples.lecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The reader may press any button at any time. */
@Tag("slow")
class RandomActionsTest {
  private static final Pattern ACTION = Pattern.compile("\"action\":\"(.*?)\"");
  private static final Pattern NODE = Pattern.compile("\"id\":\"(n\\d+)\"");

  @ParameterizedTest
  @ValueSource(
      strings = {
        "raft/3.1",
        "raft/5.2",
        "raft/7.3",
        "raft/repair",
        "raft/joint",
        "paxos/5.1",
        "multi-paxos/5.1"
      })
  void everyActionIsPossible(String start) {
    for (int seed = 0; seed < 3; seed++) {
      Random random = new Random(seed);
      Page page = new Page();
      page.open(start);
      for (int i = 0; i < 60; i++) {
        page.act(0, chooseAction(page.view(), random));
        page.advance(random.nextInt(60));
      }
      page.act(0, "mendall");
      page.act(0, "loss 0");
      assertThat(page.view()).as(page.link()).doesNotContain("invariant");
    }
  }

  private static String chooseAction(String view, Random random) {
    List<String> nodes = all(NODE, view);
    String one = nodes.get(random.nextInt(nodes.size()));
    String other = nodes.get(random.nextInt(nodes.size()));
    return switch (random.nextInt(8)) {
      case 0 -> "write x=" + random.nextInt(100);
      case 1 -> "cut " + one + " " + other;
      case 2 -> "mendall";
      case 3 -> "loss " + random.nextInt(40);
      default -> {
        List<String> offered = all(ACTION, view);
        yield offered
            .get(random.nextInt(offered.size()))
            .replace("{command}", "y=" + random.nextInt(100));
      }
    };
  }

  private static List<String> all(Pattern pattern, String text) {
    return pattern.matcher(text).results().map((MatchResult m) -> m.group(1)).toList();
  }
}
