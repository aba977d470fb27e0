package io.balsa.raft.tests.machines;

import io.balsa.raft.testkit.StateMachineContract;
import io.balsa.raft.tests.machines.JsonUpgradeTest.Seats;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;

/** Replays {@link JsonUpgradeTest.FirstSeats}. Keep that recording: it also tests file format 1. */
@Tag("slow")
class SeatsTest extends StateMachineContract<Seats> {
  @Override
  protected Seats stateMachine() {
    return new Seats();
  }

  @Override
  protected byte[] command(RandomGenerator random) {
    String user = random.nextInt(20) == 0 ? null : "user" + random.nextInt(9);
    return Seats.CODEC.encode(
        new Seats.Reserve("A" + random.nextInt(150), user, random.nextInt(99)));
  }

  @Override
  protected Object state(Seats seats) {
    return Map.copyOf(seats.bookings);
  }

  @Override
  protected int version() {
    return 2;
  }
}
