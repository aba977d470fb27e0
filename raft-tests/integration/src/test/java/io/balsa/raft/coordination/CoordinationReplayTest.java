package io.balsa.raft.coordination;

import static io.balsa.raft.coordination.CoordinationCommand.CODEC;

import io.balsa.raft.CommandContext;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.coordination.CoordinationCommand.Release;
import io.balsa.raft.coordination.CoordinationCommand.Revoke;
import io.balsa.raft.coordination.CoordinationCommand.Withdraw;
import io.balsa.raft.testkit.StateMachineContract;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.random.RandomGenerator;

/** Replays the locks, maps and counters of each release. Never delete a published one's file. */
class CoordinationReplayTest extends StateMachineContract<CoordinationReplayTest.ExistingClaims> {
  @Override
  protected ExistingClaims stateMachine() {
    return new ExistingClaims(new CoordinationState());
  }

  @Override
  protected byte[] command(RandomGenerator random) {
    String lock = "election/" + random.nextInt(3);
    return CODEC.encode(
        switch (random.nextInt(10)) {
          case 0 -> new Revoke(lock, 0);
          case 1 ->
              new Release(
                  lock, 0, 5000L * random.nextInt(2), random.nextInt(3), random.nextBoolean());
          default -> CoordinationStateContractTest.randomCommand(random);
        });
  }

  @Override
  protected Object state(ExistingClaims machine) {
    return CoordinationStateTest.content(machine.state);
  }

  /** Points commands at existing claims, which a random number hardly ever hits. */
  record ExistingClaims(CoordinationState state) implements StateMachine {
    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      byte[][] aimed = new byte[1][];
      CODEC.execute(
          command,
          decoded -> {
            aimed[0] = CODEC.encode(withExistingClaim(decoded));
            return null;
          });
      return state.apply(context, aimed[0]);
    }

    private CoordinationCommand withExistingClaim(CoordinationCommand command) {
      for (var lock : state.locks().locks()) {
        String name = lock.getKey();
        var holder = lock.getValue().holders().first();
        var waiting = lock.getValue().waiting();
        if (command instanceof Release r && r.lock().equals(name)) {
          return new Release(name, holder.getKey(), r.keepMillis(), r.keepUntil(), r.processEnds());
        } else if (command instanceof Revoke r && r.lock().equals(name)) {
          return new Revoke(name, holder.getValue().token());
        } else if (command instanceof Withdraw w && w.lock().equals(name) && waiting.size() > 0) {
          return new Withdraw(name, waiting.first().getKey());
        }
      }
      return command;
    }

    @Override
    public void sessionsEnded(CommandContext context, List<Long> sessions) {
      state.sessionsEnded(context, sessions);
    }

    @Override
    public long digest() {
      return state.digest();
    }

    @Override
    public SnapshotWriter snapshot() {
      return state.snapshot();
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      state.restore(snapshot);
    }
  }
}
