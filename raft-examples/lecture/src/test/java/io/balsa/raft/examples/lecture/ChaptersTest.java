package io.balsa.raft.examples.lecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.examples.lecture.paxos.PaxosCourses;
import io.balsa.raft.examples.lecture.raft.RaftCourse;
import io.balsa.raft.examples.lecture.simulation.Course;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** What a reader sees at the stops of a chapter, and after leaving its script. */
@NullMarked
class ChaptersTest {
  private static final String NODE = "\"id\":\"(n\\d)\",\"tone\"";
  private static final String LEADER = NODE + ":\"leading\"";
  private static final String STOPPED = NODE + ":\"stopped\"";
  private static final String VARIABLES = "\"state\":\"(.*?)\"";

  private final Page page = new Page();

  static Stream<String> chaptersWithLeader() {
    return Stream.concat(links(RaftCourse.create()), links(PaxosCourses.multiPaxos()));
  }

  static Stream<String> paxosChapters() {
    return links(PaxosCourses.paxos());
  }

  private static Stream<String> links(Course<?> course) {
    return course.scenarios().stream().map(scenario -> course.id() + "/" + scenario.id());
  }

  /** A new leader may replace the command of the former one, but must not leave it open. */
  @ParameterizedTest
  @MethodSource("chaptersWithLeader")
  void executesAllCommandsAfterTheLeaderWasCutOff(String chapter) {
    page.open(chapter + "/100000");
    page.act(0, "separate " + find(LEADER).getFirst() + " " + String.join(",", find(NODE)));
    act("write p=1");
    find(STOPPED).forEach(node -> page.act(0, "start " + node));
    act("mendall");
    act("write q=2");
    act("write r=3");

    assertThat(find(VARIABLES).stream().distinct()).singleElement().asString().contains("q=2 r=3");
    assertThat(find("\"isDone\":(\\w+)")).containsOnly("true");
  }

  @ParameterizedTest
  @MethodSource("paxosChapters")
  void paxosDecidesAfterTheFirstProposerHasCrashed(String chapter) {
    page.open(chapter);
    page.advance(1);
    page.act(0, "stop n1");
    act("mendall");

    assertThat(find(VARIABLES).stream().skip(1).distinct()).singleElement().isNotEqualTo("");
  }

  @ParameterizedTest
  @CsvSource({
    "raft/commit, All nodes have the same state, ''",
    "raft/commit, Three of five nodes are still a majority, n4 n5",
    "raft/commit, Two of five nodes are not a majority, n3 n4 n5",
    "raft/earlier-term, b=2 is on three of five nodes, n5",
    "paxos/decided-value, Three of five acceptors have accepted, ''",
    "raft/story, The leader breaks, n1",
    "raft/snapshot, n3 restarts, ''"
  })
  void stopShowsWhatItsHeadlineSays(String chapter, String headline, String stopped) {
    page.open(chapter);
    int stop = timeOf(headline);

    page.seek(stop);
    assertThat(String.join(" ", find(STOPPED))).as("after a step forward").isEqualTo(stopped);
    page.open(page.link());
    assertThat(String.join(" ", find(STOPPED))).as("after a reload").isEqualTo(stopped);
    page.advance(5);
    page.seek(stop);
    assertThat(String.join(" ", find(STOPPED))).as("after a step back").isEqualTo(stopped);
  }

  @Test
  void actionAtAStopReplacesTheAnnouncedOne() {
    page.open("raft/commit");
    page.seek(timeOf("Two of five nodes"));
    page.act(0, "start n5");
    String view = page.view();
    assertThat(find(STOPPED)).containsExactly("n3", "n4");

    page.open(page.link());
    assertThat(page.view()).isEqualTo(view);
  }

  private int timeOf(String headline) {
    return Integer.parseInt(find("\"time\":(\\d+),\"texts\":\\[\"" + headline).getFirst());
  }

  private void act(String action) {
    page.act(0, action);
    page.advance(1000);
  }

  private List<String> find(String pattern) {
    return Pattern.compile(pattern).matcher(page.view()).results().map(m -> m.group(1)).toList();
  }
}
