package io.balsa.raft.examples.guide;

import io.balsa.raft.CommandContext;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.UnknownCommandException;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashSet;
import java.util.Set;

/** The state machine of {@code docs/guides/upgrading.md}: a set of small numbers. */
class VersionedSettings implements StateMachine {
  private static final byte SET = 1;
  private static final byte REMOVE = 2;

  private final Set<Byte> values = new HashSet<>();

  // docs/guides/upgrading.md begins
  @Override
  public byte[] apply(CommandContext context, byte[] command) {
    return switch (command[0]) {
      case SET -> set(command);
      case REMOVE -> remove(command);
      default -> throw new UnknownCommandException("type " + command[0]);
    };
  }

  // docs/guides/upgrading.md ends

  private byte[] set(byte[] command) {
    values.add(command[1]);
    return new byte[0];
  }

  private byte[] remove(byte[] command) {
    values.remove(command[1]);
    return new byte[0];
  }

  @Override
  public SnapshotWriter snapshot() {
    Set<Byte> image = Set.copyOf(values);
    return out -> {
      for (byte value : image) {
        out.write(value);
      }
    };
  }

  @Override
  public void restore(InputStream snapshot) throws IOException {
    values.clear();
    for (byte value : snapshot.readAllBytes()) {
      values.add(value);
    }
  }
}
