package io.balsa.raft.examples.guide;

import io.balsa.raft.testkit.StateMachineContract;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class OutboxContractTest extends StateMachineContract<OutboxTest.Shop> {
  @Override
  protected OutboxTest.Shop stateMachine() {
    return new OutboxTest.Shop();
  }

  @Override
  protected byte[] command(RandomGenerator random) {
    long id = random.nextInt(20);
    return OutboxTest.Shop.CODEC.encode(
        random.nextBoolean() ? new OutboxTest.Mail(id) : new OutboxTest.Sent(id));
  }
}
