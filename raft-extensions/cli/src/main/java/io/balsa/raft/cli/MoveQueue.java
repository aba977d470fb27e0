package io.balsa.raft.cli;

import io.balsa.raft.RaftException;
import io.balsa.raft.cli.output.Output;
import io.balsa.raft.cli.view.Failures;
import io.balsa.raft.cli.view.GroupView;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Moves many groups, a few at a time, and prints the progress. */
final class MoveQueue {
  /** Each move copies the state of a group to the same host. */
  static final int PARALLEL = 8;

  private final GroupMove move;
  private final List<GroupView> groups;
  private final Output output;
  private final SortedMap<String, String> failures = new TreeMap<>();
  private int finished;

  /** A move to a host that is down takes seconds to fail, and all others would fail alike. */
  private int failuresInARow;

  MoveQueue(GroupMove move, List<GroupView> groups, Output output) {
    this.move = move;
    this.groups = groups;
    this.output = output;
  }

  /** Returns the reason for each group that has not moved, by name. */
  SortedMap<String, String> run() throws InterruptedException {
    List<Callable<Void>> moves =
        groups.stream().<Callable<Void>>map(group -> () -> attempt(group)).toList();
    ExecutorService threads = Executors.newFixedThreadPool(PARALLEL);
    try {
      for (Future<Void> result : threads.invokeAll(moves)) {
        result.get();
      }
      return failures;
    } catch (ExecutionException e) {
      throw new CompletionException(e.getCause());
    } finally {
      threads.shutdownNow();
    }
  }

  private Void attempt(GroupView group) throws InterruptedException {
    if (!skips(group)) {
      try {
        move.move(group);
        finish(group, null);
      } catch (CompletionException e) {
        finish(
            group,
            e.getCause() instanceof IllegalArgumentException bad ? bad : Failures.failure(e));
      } catch (RaftException e) {
        finish(group, e);
      }
    }
    return null;
  }

  private synchronized boolean skips(GroupView group) {
    if (failuresInARow >= PARALLEL) {
      failures.put(group.name(), "not tried, because " + PARALLEL + " moves in a row have failed");
    }
    return failuresInARow >= PARALLEL;
  }

  private synchronized void finish(GroupView group, RuntimeException failure) {
    String line = "[%d/%d] %s: ".formatted(++finished, groups.size(), group.name());
    if (failure == null) {
      failuresInARow = 0;
      output.print(line + "moved", Map.of("group", group.name(), "moved", true));
      return;
    }
    // A group that already has the new host says nothing about the next groups.
    failuresInARow += failure instanceof RaftException ? 1 : 0;
    failures.put(group.name(), failure.getMessage());
    output.print(
        line + failure.getMessage(),
        Map.of("group", group.name(), "moved", false, "error", failure.getMessage()));
  }
}
