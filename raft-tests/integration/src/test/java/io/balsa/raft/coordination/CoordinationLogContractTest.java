package io.balsa.raft.coordination;

import io.balsa.raft.CommandContext;
import io.balsa.raft.coordination.CoordinationCommand.Release;
import io.balsa.raft.coordination.CoordinationCommand.Revoke;
import io.balsa.raft.internal.apply.RandomLog;
import io.balsa.raft.internal.apply.Reminders;
import io.balsa.raft.testkit.StateMachineContract;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** Checks the coordination together with the sessions and timers of the library. */
@Tag("slow")
class CoordinationLogContractTest {
  @Nested
  class Alone extends Contract {
    @Override
    protected RandomLog stateMachine() {
      CoordinationState state = new CoordinationState();
      return log(state, (context, random) -> randomCommand(state, context, random));
    }
  }

  @Nested
  class BesideAService extends Contract {
    @Override
    protected RandomLog stateMachine() {
      CoordinationState state = new CoordinationState();
      state.combinedWith(new Reminders());
      return log(
          state,
          (context, random) ->
              random.nextInt(3) == 0
                  ? Reminders.command(random)
                  : randomCommand(state, context, random));
    }
  }

  abstract static class Contract extends StateMachineContract<RandomLog> {
    @Override
    protected byte[] command(RandomGenerator random) {
      return RandomLog.seed(random);
    }

    @Override
    protected Object state(RandomLog log) {
      return log.state();
    }
  }

  /** The state includes the indexes, because some of them have an effect only at a limit. */
  private static RandomLog log(
      CoordinationState state, BiFunction<CommandContext, RandomGenerator, byte[]> commands) {
    return new RandomLog(state.module(), commands) {
      @Override
      public Object state() {
        return List.of(state.locks().indexes(), state.maps().indexes(), super.state());
      }
    };
  }

  /** Often releases or revokes a lock, which a command with a random claim hardly does. */
  private static byte[] randomCommand(
      CoordinationState state, CommandContext context, RandomGenerator random) {
    List<CoordinationCommand> releases = new ArrayList<>();
    for (var lock : state.locks().locks()) {
      for (var holder : lock.getValue().holders()) {
        if (holder.getValue().session() == context.session()) {
          long keepMillis = random.nextBoolean() ? 0 : random.nextInt(10_000);
          long keepUntil = random.nextInt(3);
          releases.add(
              new Release(
                  lock.getKey(), holder.getKey(), keepMillis, keepUntil, random.nextBoolean()));
        } else if (context.session() == 0) {
          releases.add(new Revoke(lock.getKey(), holder.getValue().token()));
        }
      }
    }
    return CoordinationCommand.CODEC.encode(
        releases.isEmpty() || random.nextInt(3) > 0
            ? CoordinationStateContractTest.randomCommand(random)
            : releases.get(random.nextInt(releases.size())));
  }
}
