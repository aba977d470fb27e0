package io.balsa.raft.examples.kv;

import io.balsa.raft.testkit.StateMachineContract;
import java.util.random.RandomGenerator;

class KeyValueContractTest extends StateMachineContract<KeyValueStore> {
  @Override
  protected KeyValueStore stateMachine() {
    return new KeyValueStore();
  }

  @Override
  protected byte[] command(RandomGenerator random) {
    String key = "schlüssel" + random.nextInt(20);
    long expected = random.nextBoolean() ? KeyValueCommand.ANY : random.nextLong(200);
    return switch (random.nextInt(4)) {
      case 0 -> new KeyValueCommand.Delete(key, expected).encode();
      case 1 -> new KeyValueCommand.Append(key, bytes(random), expected).encode();
      default -> new KeyValueCommand.Put(key, bytes(random), expected).encode();
    };
  }

  private static byte[] bytes(RandomGenerator random) {
    byte[] value = new byte[random.nextInt(50)];
    random.nextBytes(value);
    return value;
  }
}
