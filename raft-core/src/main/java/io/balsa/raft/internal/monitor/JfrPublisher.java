package io.balsa.raft.internal.monitor;

import io.balsa.raft.status.LatencyHistogram;
import io.balsa.raft.status.NodeEvent;
import io.balsa.raft.status.NodeMetrics;
import io.balsa.raft.status.NodeStatus;
import java.util.concurrent.TimeUnit;

/**
 * Adds the events and the main figures of a node to recordings of Java Flight Recorder. Does
 * nothing in a runtime without the module {@code jdk.jfr}. Confined to the event loop, except for
 * {@link #publish}.
 */
public final class JfrPublisher {
  private static final boolean IS_AVAILABLE = ModuleLayer.boot().findModule("jdk.jfr").isPresent();

  private static final long PERIOD = TimeUnit.SECONDS.toNanos(1);

  private final String node;
  private final Measurements measurements;

  /** The metrics of the previous event, or null without a recording. */
  private NodeMetrics previous;

  private long nextAt;

  public JfrPublisher(String node, Measurements measurements) {
    this.node = node;
    this.measurements = measurements;
    nextAt = measurements.now();
  }

  /** Thread-safe. */
  public static void publish(String node, NodeEvent event) {
    if (IS_AVAILABLE) {
      JfrNodeEvent published = new JfrNodeEvent();
      if (published.isEnabled()) {
        published.node = node;
        published.kind = event.kind().name();
        published.problem = event.isProblem();
        published.term = event.term();
        published.text = event.text();
        published.commit();
      }
    }
  }

  /** Publishes the main figures once per second. Called at each tick. */
  public void tick(long nanoTime, NodeStatus status) {
    if (!IS_AVAILABLE || nanoTime - nextAt < 0) {
      return;
    }
    nextAt = nanoTime + PERIOD;
    JfrNodeMetrics published = new JfrNodeMetrics();
    if (!published.isEnabled()) {
      previous = null;
    } else {
      NodeMetrics now = measurements.read();
      if (previous == null) {
        previous = now;
      }
      published.node = node;
      setStatus(published, status);
      setLatencies(published, now);
      published.commit();
      previous = now;
    }
  }

  private static void setStatus(JfrNodeMetrics published, NodeStatus status) {
    published.health = status.health().state().name();
    published.role = status.role().name();
    published.term = status.term();
    published.leader = status.leader() == null ? null : status.leader().value();
    published.commitIndex = status.commitIndex();
    published.appliedIndex = status.appliedIndex();
    published.pendingRequestBytes = status.pendingRequestBytes();
    published.applyQueueBytes = status.applyQueueBytes();
  }

  private void setLatencies(JfrNodeMetrics published, NodeMetrics now) {
    LatencyHistogram commit = now.commit().since(previous.commit());
    LatencyHistogram read = reads(now).since(reads(previous));
    published.commands = commit.count();
    published.commitP99 = p99(commit);
    published.queueP99 = p99(now.queue().since(previous.queue()));
    published.fsyncP99 = p99(now.fsync().since(previous.fsync()));
    published.replicationP99 = p99(now.replication().since(previous.replication()));
    published.applyP99 = p99(now.apply().since(previous.apply()));
    published.reads = read.count();
    published.readP99 = p99(read);
  }

  private static LatencyHistogram reads(NodeMetrics metrics) {
    return metrics
        .read()
        .plus(metrics.leaseRead())
        .plus(metrics.staleRead())
        .plus(metrics.readAfter());
  }

  private static long p99(LatencyHistogram histogram) {
    return histogram.percentile(99).toNanos();
  }
}
