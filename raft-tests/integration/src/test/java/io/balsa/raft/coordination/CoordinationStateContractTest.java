package io.balsa.raft.coordination;

import io.balsa.raft.coordination.CoordinationCommand.Change;
import io.balsa.raft.testkit.StateMachineContract;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;

class CoordinationStateContractTest extends StateMachineContract<CoordinationState> {
  @Override
  protected CoordinationState stateMachine() {
    return new CoordinationState();
  }

  @Override
  protected byte[] command(RandomGenerator random) {
    return CoordinationCommand.CODEC.encode(randomCommand(random));
  }

  /** Few names, so that the commands affect each other. */
  static CoordinationCommand randomCommand(RandomGenerator random) {
    String name = (random.nextBoolean() ? "election/" : "schloß") + random.nextInt(3);
    String key = "key" + random.nextInt(5);
    long number = random.nextLong(-1, 100);
    return switch (random.nextInt(8)) {
      case 0, 1, 2 ->
          new CoordinationCommand.Acquire(name, random.nextInt(1, 4), random.nextBoolean())
              .of(key, random.nextInt(3));
      case 3 ->
          random.nextBoolean()
              ? new CoordinationCommand.Release(name, number, random.nextInt(3))
              : new CoordinationCommand.Withdraw(name, number);
      case 4, 5 -> write(name, new Change(key, "v" + number, -1, lifetime(random)));
      case 6 -> write(name, new Change(key, null, number, Lifetime.UNLIMITED));
      default ->
          random.nextBoolean()
              ? new CoordinationCommand.Add(name, number)
              : new CoordinationCommand.Expire();
    };
  }

  private static CoordinationCommand write(String map, Change change) {
    Change other = new Change("both", change.value(), MapTable.ANY, change.lifetime());
    return new CoordinationCommand.Write(map, List.of(change, other));
  }

  private static Lifetime lifetime(RandomGenerator random) {
    return switch (random.nextInt(3)) {
      case 0 -> Lifetime.UNLIMITED;
      case 1 -> Lifetime.ofProcess();
      default -> Lifetime.of(Duration.ofMillis(random.nextInt(1, 20_000)));
    };
  }

  @Override
  protected Object state(CoordinationState state) {
    return CoordinationStateTest.content(state);
  }
}
