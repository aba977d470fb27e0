package io.balsa.raft;

import io.balsa.raft.spi.BackgroundLogger;
import io.balsa.raft.spi.TaskListener;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs a task while a node is the leader:
 *
 * <pre>{@code
 * node.addListener(new LeaderTask(term -> sendReminders(term)));
 * }</pre>
 *
 * <ul>
 *   <li>The task starts on a separate thread when the node becomes the leader. When the node loses
 *       the leadership, it interrupts that thread.
 *   <li>A node never runs the task twice at the same time. If the task ignores the interrupt, the
 *       next run starts when the task has ended. After two election timeouts, the status and the
 *       log of the node name this problem.
 *   <li>A task that returns or throws an exception starts again only when the node becomes the
 *       leader again.
 *   <li>Two nodes can run the task at the same time, because an old leader may notice late that it
 *       was replaced. Use the term as a fencing token, as {@link RaftListener#leadershipGained}
 *       describes.
 * </ul>
 */
public final class LeaderTask implements TaskListener {
  private static final BackgroundLogger LOG = new BackgroundLogger(LeaderTask.class);

  /** The task that the leader runs. */
  @FunctionalInterface
  public interface Task {

    /**
     * Runs the task of the leader. The method must return soon after an interrupt of its thread.
     *
     * @param term the term of the leadership, as a fencing token
     * @throws Exception if the task fails; the exception is logged
     */
    void run(long term) throws Exception;
  }

  private final Task task;
  private final ThreadPoolExecutor thread =
      new ThreadPoolExecutor(
          1, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), LeaderTask::newThread);
  private @Nullable Future<?> run;

  /** The term of the leadership, and that of the running task; 0 for none. */
  private volatile long leadingTerm;

  private volatile long runningTerm;

  /**
   * Creates a listener that runs the task. Register the listener with one node only.
   *
   * @param task the task; it may block
   */
  public LeaderTask(Task task) {
    this.task = Objects.requireNonNull(task, "task");
    thread.allowCoreThreadTimeOut(true);
  }

  private static Thread newThread(Runnable work) {
    return new Thread(work, "balsa-leader-task");
  }

  @Override
  public void leadershipGained(long term) {
    leadingTerm = term;
    run = thread.submit(() -> run(term));
  }

  @Override
  public void leadershipLost(long term) {
    leadingTerm = 0;
    run.cancel(true);
  }

  @Override
  public boolean isStopping() {
    long running = runningTerm;
    return running != 0 && running != leadingTerm;
  }

  private void run(long term) {
    runningTerm = term;
    try {
      task.run(term);
    } catch (InterruptedException e) {
      LOG.debug("the leader task of term {} was interrupted", term);
    } catch (Throwable e) {
      LOG.error(
          "the leader task of term {} threw an exception; the task starts again when this node"
              + " becomes the leader again",
          term,
          e);
    } finally {
      runningTerm = 0;
    }
  }
}
