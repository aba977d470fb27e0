package io.balsa.raft.tests.requests;

import io.balsa.raft.CommandContext;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.jackson.JsonCodec;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.pcollections.PVector;
import org.pcollections.TreePVector;

/** Keeps each command as a change. The command "bug" throws after it has changed the state. */
final class Feed implements StateMachine {
  record Image(List<String> changes) {}

  PVector<String> changes = TreePVector.empty();

  @Override
  public byte[] apply(CommandContext context, byte[] command) {
    String change = new String(command, StandardCharsets.UTF_8);
    changes = changes.plus(change);
    context.changed("feed");
    if (change.equals("bug")) {
      throw new IllegalStateException("a bug");
    }
    return null;
  }

  /** Returns up to 100 changes, or null if there are none yet. */
  List<String> from(int first) {
    int end = Math.min(changes.size(), first + 100);
    return first < end ? List.copyOf(changes.subList(first, end)) : null;
  }

  @Override
  public long digest() {
    return changes.hashCode();
  }

  @Override
  public SnapshotWriter snapshot() {
    return JsonCodec.snapshot(new Image(changes));
  }

  @Override
  public void restore(InputStream snapshot) throws IOException {
    changes = TreePVector.from(JsonCodec.restore(snapshot, Image.class).changes);
  }
}
