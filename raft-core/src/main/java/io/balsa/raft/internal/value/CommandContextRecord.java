package io.balsa.raft.internal.value;

import io.balsa.raft.CommandContext;
import io.balsa.raft.Timers;
import java.time.Duration;
import java.util.function.Consumer;

/** The implementation of {@link CommandContext}. */
public record CommandContextRecord(
    long index,
    Duration logTime,
    long session,
    int version,
    Timers timers,
    Consumer<String> topics,
    Consumer<String> problems)
    implements CommandContext {

  @Override
  public void changed(String topic) {
    topics.accept(topic);
  }

  @Override
  public void reportProblem(String problem) {
    problems.accept(problem);
  }
}
