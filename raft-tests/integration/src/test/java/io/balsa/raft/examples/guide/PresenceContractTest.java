package io.balsa.raft.examples.guide;

import io.balsa.raft.testkit.StateMachineContract;
import java.util.random.RandomGenerator;

class PresenceContractTest extends StateMachineContract<Presence> {
  @Override
  protected Presence stateMachine() {
    return new Presence();
  }

  @Override
  protected byte[] command(RandomGenerator random) {
    String user = "user" + random.nextInt(20);
    return Presence.CODEC.encode(
        random.nextBoolean() ? new Presence.Active(user) : new Presence.Leave(user));
  }
}
