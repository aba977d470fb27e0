package io.balsa.raft.examples.guide;

import io.balsa.raft.testkit.StateMachineContract;
import java.time.Duration;
import java.util.random.RandomGenerator;

class LocksContractTest extends StateMachineContract<Locks> {
  @Override
  protected Locks stateMachine() {
    return new Locks();
  }

  @Override
  protected byte[] command(RandomGenerator random) {
    String lock = "schloß" + random.nextInt(5);
    String owner = random.nextBoolean() ? "ann" : "bob";
    Duration timeToLive = Duration.ofMillis(random.nextLong(1, 100_000));
    return LockCommand.CODEC.encode(
        switch (random.nextInt(4)) {
          case 0 -> new LockCommand.Release(lock, owner, random.nextLong(100));
          case 1 -> new LockCommand.Expire(lock);
          default -> new LockCommand.Acquire(lock, owner, timeToLive);
        });
  }

  @Override
  protected Object state(Locks locks) {
    return locks.locks();
  }

  @Override
  protected boolean respondsToInvalidCommands() {
    return true;
  }
}
