package io.balsa.raft.examples.guide;

import io.balsa.raft.CommandContext;
import io.balsa.raft.NotExecutedException;
import io.balsa.raft.NotExecutedException.Reason;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RequestCodec;
import io.balsa.raft.Staleness;
import io.balsa.raft.jackson.JsonCodec;
import io.balsa.raft.table.Table;
import io.balsa.raft.table.TableStateMachine;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;

/** Keeps each command as a change, under its position. */
final class Feed extends TableStateMachine<String, Void> {
  static final RequestCodec<String, Void> CODEC = JsonCodec.of(String.class, Void.class);

  final Table<Integer, String> changes = table("feed", Integer.class, String.class);

  Feed() {
    super(CODEC);
  }

  @Override
  public Void execute(CommandContext context, String change) {
    changes.put(changes.size(), change);
    return null;
  }

  // docs/guides/imports-and-feeds.md begins
  /** Returns up to 100 changes, or null if there are none yet. */
  List<String> from(int first) {
    List<String> next = changes.view().tailMap(first).values().stream().limit(100).toList();
    return next.isEmpty() ? null : next;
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
  // docs/guides/imports-and-feeds.md ends
}
