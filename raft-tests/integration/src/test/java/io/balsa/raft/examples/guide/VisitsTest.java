package io.balsa.raft.examples.guide;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.CommandContext;
import io.balsa.raft.jackson.JsonCodec;
import io.balsa.raft.table.Table;
import io.balsa.raft.table.TableStateMachine;
import io.balsa.raft.testkit.StateMachineDriver;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The table of the README. */
class VisitsTest {
  // README.md begins
  class Visits extends TableStateMachine<String, Long> {
    final Table<String, Long> counts = table("counts", String.class, Long.class);

    Visits() {
      super(JsonCodec.of(String.class, Long.class));
    }

    @Override
    public Long execute(CommandContext context, String page) {
      return counts.merge(page, 1L, Long::sum);
    }
  }

  // README.md ends

  @Test
  void countsTheVisitsOfEachPage() {
    Visits visits = new Visits();
    StateMachineDriver<Visits> driver = new StateMachineDriver<>(visits);
    List.of("/", "/help", "/").forEach(page -> visits.codec().send(page, driver::propose).join());
    assertThat(visits.counts.view()).isEqualTo(Map.of("/", 2L, "/help", 1L));
  }
}
