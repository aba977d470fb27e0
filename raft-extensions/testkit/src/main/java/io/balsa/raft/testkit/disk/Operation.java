package io.balsa.raft.testkit.disk;

/**
 * An operation of a process on a {@link SimulatedDisk}.
 *
 * @param kind the kind of the operation
 * @param path the absolute path of the file or directory; for a rename, the new path; for an
 *     operation on a channel, the path with which the channel was opened
 * @param offset the offset of a read, a write or a lock; the new size for a truncation; else 0
 * @param length the maximum number of bytes of a read or a write; else 0
 */
public record Operation(Kind kind, String path, long offset, int length) {
  /** The kinds of operations. */
  public enum Kind {
    /** Opens an existing file or directory. */
    OPEN(false),
    /** Creates and opens a file. */
    CREATE(true),
    /** Creates a directory. */
    CREATE_DIRECTORY(true),
    /** Lists a directory. */
    LIST(false),
    /** Reads bytes from a file. */
    READ(false),
    /** Writes bytes to a file. */
    WRITE(true),
    /** Shortens a file. */
    TRUNCATE(true),
    /** Forces the changes of a file to the disk. */
    FORCE(true),
    /** Forces the file names in a directory to the disk. */
    FORCE_DIRECTORY(true),
    /** Renames a file or directory. */
    RENAME(true),
    /** Removes a file or directory. */
    DELETE(true),
    /** Locks a file. */
    LOCK(false);

    private final boolean change;

    Kind(boolean change) {
      this.change = change;
    }

    /**
     * Returns whether the operation changes the disk, or makes changes durable.
     *
     * @return true if a power cut can leave other states after the operation than before it
     */
    public boolean isChange() {
      return change;
    }
  }

  static Operation of(Kind kind, String path) {
    return new Operation(kind, path, 0, 0);
  }

  @Override
  public String toString() {
    String range = offset == 0 && length == 0 ? "" : " " + offset + "+" + length;
    return kind + " " + path + range;
  }
}
