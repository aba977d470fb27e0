package io.balsa.raft.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.model.NodeId;
import io.balsa.raft.testkit.schedule.Fault;
import io.balsa.raft.testkit.schedule.FaultTimeline;
import io.balsa.raft.testkit.schedule.RunParameters;
import io.balsa.raft.testkit.schedule.RunStatistics;
import io.balsa.raft.testkit.schedule.Timeline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Compares the output that the guide shows with the real one. */
class GuideTest {
  private static final Path GUIDE = Path.of("../../docs/guides/testing.md");

  @Test
  void showsTheReplayCommand() throws IOException {
    String printed =
        SeedReplay.command(2) + "\nAll decisions of its nodes are then in " + SeedReplay.file(2);
    assertThat(Files.readString(GUIDE))
        .contains(
            printed
                .replace("GuideTest", "CounterSimulationTest")
                .replace("showsTheReplayCommand", "countsEachAdditionOnceUnderFaults"));
  }

  /** A request at n2 waits, because the leader forgot it in a partition. */
  private static String exampleOfAFailure() {
    Timeline time = new Timeline();
    FaultTimeline faults = new FaultTimeline(time);
    time.runUntil(1_204 * RunParameters.MILLI);
    faults.leads(new NodeId("n1"), 1);
    time.runUntil(8_310 * RunParameters.MILLI);
    faults.lastsUntil(12_950 * RunParameters.MILLI);
    faults.injected(Fault.ISOLATION, new NodeId("n1"));
    time.runUntil(9_522 * RunParameters.MILLI);
    faults.leads(new NodeId("n3"), 2);
    time.runUntil(15_041 * RunParameters.MILLI);
    faults.injected(Fault.KILL, new NodeId("n2"));
    faults.stopped(new NodeId("n2"));
    time.runUntil(16_700 * RunParameters.MILLI);
    faults.started(new NodeId("n2"));
    AssertionError failure =
        new AssertionError(
            "expected in time, but did not happen: all requests complete\n"
                + "  pending request: 1 at n1/1, since 8.402 s");
    String report =
        new SeedResult(2, null, 0, 0, new RunStatistics(), 0, 0, 0, faults.toString(), "", failure)
            .report();
    return report.substring(0, report.indexOf("\n\nnull"));
  }

  @Test
  void showsTheReportOfAFailure() throws IOException {
    assertThat(Files.readString(GUIDE))
        .contains(
            "```\n"
                + exampleOfAFailure()
                    .replace("\r", "")
                    .replace("GuideTest", "CounterSimulationTest")
                    .replace("exampleOfAFailure", "countsEachAdditionOnceUnderFaults")
                    .replace("showsTheReportOfAFailure", "countsEachAdditionOnceUnderFaults")
                + "\n```");
  }
}
