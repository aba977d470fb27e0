package io.balsa.raft.testkit.disk;

/** File system features that are missing on some platforms. */
public enum DiskFeature {
  /** The ability to sync a directory. Some network and container file systems lack it. */
  SYNC_DIRECTORY,
  /**
   * The ability to open a directory as a channel, which an fsync of the directory requires. Windows
   * lacks it.
   */
  OPEN_DIRECTORY,
  /** The ability to lock a file. Some network file systems lack it. */
  LOCK_FILE,
  /** The ability to delete, rename or replace an open file. Windows can refuse this. */
  REMOVE_OPEN_FILE
}
