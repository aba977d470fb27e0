package io.balsa.raft.internal.monitor;

import jdk.jfr.Category;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;

/** A {@link io.balsa.raft.status.NodeEvent} in a recording of Java Flight Recorder. */
@Name("io.balsa.raft.status.NodeEvent")
@Description("An event in the history of a node")
@Category("Balsa")
@StackTrace(false)
final class JfrNodeEvent extends Event {
  String node;

  String kind;

  boolean problem;

  long term;

  String text;
}
