package io.balsa.raft.examples.jobs;

import io.balsa.raft.testkit.StateMachineContract;
import java.time.Instant;
import java.util.random.RandomGenerator;

class JobsContractTest extends StateMachineContract<Jobs> {
  @Override
  protected Jobs stateMachine() {
    return new Jobs();
  }

  @Override
  protected byte[] command(RandomGenerator random) {
    String name = "job" + random.nextInt(5);
    return Jobs.COMMANDS.encode(
        switch (random.nextInt(3)) {
          case 0 -> new Jobs.Put(name, job(random));
          case 1 -> new Jobs.Replace(name, job(random), job(random));
          default -> new Jobs.Remove(name);
        });
  }

  private static Job job(RandomGenerator random) {
    return new Job("* * * * * *", Instant.ofEpochSecond(random.nextInt(3)), "none");
  }
}
