package io.balsa.raft.cli.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.value.NodeStatusRecord;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.Role;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.status.NodeStatus.Check;
import io.balsa.raft.status.NodeStatus.Health;
import io.balsa.raft.status.NodeStatus.State;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class VersionReportTest {
  private static final String ACTIVE = "version 1 of the state machine is active";

  private static NodeStatus node(long applied, boolean held, int format, int supportedFormat) {
    return new NodeStatusRecord(
        new NodeId("n1"),
        new Health(State.OK, ""),
        new Check(true, ""),
        new Check(true, ""),
        Role.FOLLOWER,
        1,
        null,
        applied,
        applied,
        applied,
        applied,
        Duration.ZERO,
        0,
        null,
        List.of(),
        List.of(),
        0,
        0,
        1,
        1,
        Configuration.NONE,
        Duration.ofSeconds(1),
        held,
        format,
        supportedFormat);
  }

  private static NodeStatus ofEarlierRelease(long applied) {
    return node(applied, false, 0, 0);
  }

  @Test
  void showsTheFormatThatAHoldKeepsBackDuringAnUpgrade() {
    var report = new VersionReport(List.of(ofEarlierRelease(9), node(8, true, 2, 3)));
    assertThat(report.text()).contains("holds the version", "log format 3 is held back");
    assertThat(report.json())
        .isEqualTo(Map.of("version", 1, "held", true, "logFormat", 2, "heldLogFormat", 3));
  }

  @Test
  void namesNoFormatIfTheLatestIsActive() {
    var report = new VersionReport(List.of(node(8, true, 3, 3)));
    assertThat(report.text()).contains("holds the version").doesNotContain("format");
  }

  @Test
  void ignoresANodeThatHasNotAppliedTheEndOfTheHold() {
    var report = new VersionReport(List.of(node(8, true, 2, 3), node(9, false, 2, 3)));
    assertThat(report.text()).isEqualTo(ACTIVE);
    assertThat(report.json()).isEqualTo(Map.of("version", 1, "held", false, "logFormat", 2));
  }

  @Test
  void claimsNothingAboutTheHoldOfAnEarlierRelease() {
    var report = new VersionReport(List.of(ofEarlierRelease(9)));
    assertThat(report.text()).startsWith(ACTIVE).endsWith("does not report a hold");
    assertThat(report.json()).isEqualTo(Map.of("version", 1));
  }
}
