package io.balsa.raft.examples.lecture.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.examples.lecture.Page;
import org.junit.jupiter.api.Test;

class RunTest {

  @Test
  void linkRepeatsTheRun() {
    Page page = new Page();
    page.open("raft/5.42");
    page.act(0, "loss 20");
    page.advance(400);
    page.act(0, "write x=1");
    page.act(0, "separate n1 n2,n3,n4,n5");
    page.advance(300);
    page.act(0, "add");
    page.act(0, "stop n2");
    page.advance(500);

    Page copy = new Page();
    copy.open(page.link());

    assertThat(copy.view()).isEqualTo(page.view());
    assertThat(copy.link()).isEqualTo(page.link());
  }

  @Test
  void goesBack() {
    Page page = new Page();
    page.open("raft/5.42");
    page.advance(400);
    page.act(0, "write x=1");
    String earlier = page.view();
    page.advance(300);
    page.act(0, "stop n1");
    page.advance(10);

    page.seek(401);

    assertThat(page.view()).isEqualTo(earlier.replace("\"end\":401", "\"end\":711"));
  }

  @Test
  void repeatsLaterActionsAfterGoingBack() {
    Page page = new Page();
    page.open("raft/5.42");
    page.advance(400);
    page.act(0, "write x=1");
    page.advance(300);
    page.act(0, "stop n1");
    page.advance(10);
    String end = page.view();

    page.seek(0);
    page.advance(710);
    assertThat(page.view()).isEqualTo(end);

    page.seek(500);
    page.act(0, "stop n2");
    page.advance(210);
    assertThat(page.link()).contains("/500.stop.n2/").doesNotContain("stop.n1");
  }

  /** The script of a scenario is repeated until the reader acts. */
  @Test
  void readerMayLeaveTheScenario() {
    Page page = new Page();
    page.open("raft/election");
    assertThat(page.view()).contains("\"marks\"");
    page.advance(20);
    page.act(0, "stop n3");
    page.advance(500);

    assertThat(page.view()).doesNotContain("\"marks\"");
    assertThat(page.link()).matches("raft/election/\\d+\\.stop\\.n3/\\d+");
    Page copy = new Page();
    copy.open(page.link());
    assertThat(copy.view()).isEqualTo(page.view());
  }
}
