package io.balsa.raft.testkit.simulation;

/** Callbacks in which user code may throw. */
enum CallbackPoint {
  APPLYING(true),
  CAPTURING(false),
  /** While a snapshot is written. */
  WRITING(false),
  /** After a part of the snapshot has been read. */
  RESTORING(true),
  /** After the restore, before the node knows that the restore is complete. */
  RESTORED(true),
  /** In an observer, before the node acts on a decision. */
  OBSERVING(true);

  final boolean stopsNode;

  CallbackPoint(boolean stopsNode) {
    this.stopsNode = stopsNode;
  }
}
