package io.balsa.raft.internal.apply;

import io.balsa.raft.testkit.StateMachineContract;
import java.util.random.RandomGenerator;

/** Checks the state of the library: sessions, large commands, timers, version and log time. */
class ReplicatedStateContractTest extends StateMachineContract<RandomLog> {
  @Override
  protected RandomLog stateMachine() {
    return new RandomLog(new Reminders(), (context, random) -> Reminders.command(random));
  }

  @Override
  protected byte[] command(RandomGenerator random) {
    return RandomLog.seed(random);
  }

  @Override
  protected Object state(RandomLog log) {
    return log.state();
  }
}
