package io.balsa.raft.examples.lecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The runs as the script of the page controls them. */
class PageTest {
  private static final Pattern MARK = Pattern.compile("\"time\":(\\d+),\"texts\"");

  @Test
  void twoRunsBeginEachStepTogether() {
    Page page = new Page();
    page.open("multi-paxos/new-leader+raft/new-leader");
    String start = page.view();
    List<Integer> marks =
        MARK.matcher(start).results().map(mark -> Integer.valueOf(mark.group(1))).toList();
    assertThat(marks).hasSize(6).isSorted();
    assertThat(start).contains("\"now\":" + marks.get(0), "\"end\":" + marks.get(5));

    page.seek(marks.get(5));
    String end = page.view();
    assertThat(end).contains("\"w=4 x=1 y=2\"", "\"x=1 y=2\"");
    Page copy = new Page();
    copy.open(page.link());
    assertThat(copy.view()).isEqualTo(end);

    page.seek(marks.get(0));
    assertThat(page.view()).isEqualTo(start);
  }

  @Test
  void storyAnswersBenAndThenShowsTheReadersResults() {
    Page page = new Page();
    page.open("raft/story/100000");
    assertThat(page.view()).contains("\"name\":\"Ben\",\"text\":\"Oh, it is taken!\"");

    page.act(0, "write x=1");
    page.advance(200);
    assertThat(page.view()).contains("\"name\":\"Client\",\"text\":\"x=1 ✓\"");
  }

  /** The same numbers as in docs/internals/lecture.md. */
  @Test
  void countsMessagesOfOneCommand() {
    Page page = new Page();
    page.open("multi-paxos/5.1+raft/5.1");
    page.advance(1000);
    page.act(0, "write x=1");
    page.act(1, "write x=1");
    page.advance(200);

    assertThat(page.view()).contains("\"messageCount\":12", "\"messageCount\":8");
  }
}
