package io.balsa.raft.examples.guide;

import io.balsa.raft.testkit.StateMachineContract;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class NamesContractTest extends StateMachineContract<Names> {
  @Override
  protected Names stateMachine() {
    return new Names();
  }

  @Override
  protected byte[] command(RandomGenerator random) {
    return Names.CODEC.encode(new Names.Take("name" + random.nextInt(200)));
  }

  @Override
  protected Object state(Names machine) {
    return new TreeSet<>(machine.names);
  }
}
