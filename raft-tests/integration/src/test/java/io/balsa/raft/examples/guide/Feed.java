package io.balsa.raft.examples.guide;

import io.balsa.raft.CommandContext;
import io.balsa.raft.NotExecutedException;
import io.balsa.raft.NotExecutedException.Reason;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.Staleness;
import io.balsa.raft.StateMachine;
import io.balsa.raft.jackson.JsonCodec;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import org.pcollections.PVector;
import org.pcollections.TreePVector;

/** Keeps each command as a change. The command "bug" throws after it has changed the state. */
public final class Feed implements StateMachine {
  public record Image(List<String> changes) {}

  public PVector<String> changes = TreePVector.empty();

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

  // docs/guides/client.md begins
  /** Returns up to 100 changes, or null if there are none yet. */
  public List<String> from(int first) {
    int end = Math.min(changes.size(), first + 100);
    return first < end ? List.copyOf(changes.subList(first, end)) : null;
  }

  static void follow(RaftNode<Feed> node, int position, Consumer<String> subscriber)
      throws InterruptedException, ExecutionException {
    while (true) {
      int first = position;
      try {
        List<String> next = node.readWhen(Staleness.any(), "feed", feed -> feed.from(first)).get();
        next.forEach(subscriber);
        position += next.size();
      } catch (ExecutionException e) {
        if (!(e.getCause() instanceof NotExecutedException n && n.reason() == Reason.TIMEOUT)) {
          throw e; // the subscriber can continue from its position, also on another node
        }
      }
    }
  }

  // docs/guides/client.md ends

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
