package io.balsa.raft.internal.request;

import io.balsa.raft.internal.event.Completion;
import io.balsa.raft.internal.support.ByteBudget;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Passes consecutive results of one session on together. Confined to the thread that has the
 * results, which must call {@link #end} when it has no more.
 */
@NullMarked
public final class ResultRun {
  private @Nullable Runnable delivery;

  /** Adds a result. A large one ends the run, because only the budget for results can limit it. */
  public void executed(Completion request, long index, byte[] response) {
    Runnable next = request.executedInRun(index, response);
    if (next != delivery) {
      end();
      delivery = next;
    }
    if (response.length > ByteBudget.SMALL_RESULT) {
      end();
    }
  }

  /** Passes the results on that wait. */
  public void end() {
    Runnable due = delivery;
    delivery = null;
    if (due != null) {
      due.run();
    }
  }
}
