package io.balsa.raft.internal.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.settings.TestSettings;
import io.balsa.raft.internal.value.NodeEventRecord;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.status.NodeEvent;
import io.balsa.raft.status.NodeEvent.Kind;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.slf4j.event.Level;

class EventRecorderTest {
  private final EventRecorder events = TestSettings.events();

  private List<String> texts() {
    return events.latest().stream().map(NodeEvent::text).toList();
  }

  @Test
  void frequentEventsDoNotDisplaceRareOnes() {
    events.info(Kind.ROLE, "became follower");
    for (int i = 0; i < 3 * EventRecorder.CAPACITY; i++) {
      events.warn(Kind.REFUSAL, "refused message " + i);
    }
    events.info(Kind.ROLE, "became candidate");
    assertThat(texts())
        .hasSize(EventRecorder.CAPACITY)
        .startsWith("became follower")
        .endsWith("refused message " + (3 * EventRecorder.CAPACITY - 1), "became candidate");
  }

  @Test
  void repetitionsAreKeptOnce() {
    events.warn(Kind.SNAPSHOT, "disk full");
    events.info(Kind.ROLE, "became leader");
    events.warn(Kind.SNAPSHOT, "disk full");
    assertThat(texts()).containsExactly("disk full", "became leader");
    events.setTerm(2, null);
    events.warn(Kind.SNAPSHOT, "disk full");
    assertThat(texts()).hasSize(3);
  }

  @Test
  void eventHasTimeTermAndLeader() {
    NodeId leader = new NodeId("n2");
    events.setTerm(7, leader);
    events.record(Level.WARN, Kind.NO_RESULT, 5, 9, "lost commands");
    assertThat(events.latest())
        .containsExactly(
            new NodeEventRecord(
                Instant.EPOCH, Kind.NO_RESULT, true, 7, leader, 5, 9, "lost commands"));
  }
}
