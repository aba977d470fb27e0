package io.balsa.raft.internal.monitor;

import jdk.jfr.Category;
import jdk.jfr.DataAmount;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;
import jdk.jfr.Timespan;

/** The main figures of a node in a recording of Java Flight Recorder. */
@Name("io.balsa.raft.status.NodeMetrics")
@Description("The state of a node, and its latencies since the previous event")
@Category("Balsa")
@StackTrace(false)
final class JfrNodeMetrics extends Event {
  String node;

  String health;

  String role;

  long term;

  String leader;

  long commitIndex;

  long appliedIndex;

  @DataAmount long pendingRequestBytes;

  @DataAmount long applyQueueBytes;

  @Description("Commands that callers on this node proposed, and that have a result")
  long commands;

  @Timespan long commitP99;

  @Timespan long queueP99;

  @Timespan long fsyncP99;

  @Timespan long replicationP99;

  @Timespan long applyP99;

  long reads;

  @Timespan long readP99;
}
