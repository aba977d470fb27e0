package io.balsa.raft.tests.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftNode;
import io.balsa.raft.status.NodeEvent;
import io.balsa.raft.testkit.internal.Await;
import io.balsa.raft.tests.support.TestCluster;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Java Flight Recorder records the events and the figures of a node, if the runtime has it. */
@Tag("slow")
class FlightRecorderTest {
  @TempDir Path dir;

  private final Queue<RecordedEvent> events = new ConcurrentLinkedQueue<>();
  private final Queue<RecordedEvent> metrics = new ConcurrentLinkedQueue<>();

  @Test
  void recordingContainsEventsAndMetrics() throws Exception {
    try (RecordingStream recording = new RecordingStream();
        TestCluster cluster = new TestCluster(dir, 1)) {
      recording.setReuse(false);
      recording.onEvent("io.balsa.raft.status.NodeEvent", events::add);
      recording.onEvent("io.balsa.raft.status.NodeMetrics", metrics::add);
      recording.startAsync();
      RaftNode<?> node = cluster.start("n1");
      Await.result(node.propose(TestCluster.bytes(1)));
      Await.until(
          "a metrics event with the command",
          () -> metrics.stream().anyMatch(e -> e.getLong("commands") == 1));

      RecordedEvent busy =
          metrics.stream().filter(e -> e.getLong("commands") == 1).findFirst().orElseThrow();
      assertThat(busy.getString("node")).isEqualTo("default/n1");
      assertThat(busy.getString("role")).isEqualTo("LEADER");
      assertThat(busy.getDuration("commitP99")).isPositive();
      List<String> texts = node.events().stream().map(NodeEvent::text).toList();
      Await.until(
          "all events",
          () -> events.stream().map(e -> e.getString("text")).toList().containsAll(texts));
    }
  }

  @Test
  void nodeWorksInRuntimeWithoutFlightRecorder() throws Exception {
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--limit-modules",
                "java.base",
                "-cp",
                System.getProperty("java.class.path"),
                NodeWithoutFlightRecorder.class.getName())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
  }
}
