package io.balsa.raft;

/**
 * Thrown if the data on disk differs from the data that was written and synced. A node with a
 * corrupt log stops. A write that was interrupted by a crash is not corruption, because recovery
 * removes it.
 */
public final class CorruptDataException extends StorageException {
  private static final long serialVersionUID = 1L;

  private final String file;
  private final long offset;
  private final long index;

  /**
   * Creates the exception for data of one group.
   *
   * @param file the corrupt file
   * @param offset the offset of the first corrupt byte
   * @param index the index of the first log entry that is affected
   * @param detail the kind of corruption
   */
  public CorruptDataException(String file, long offset, long index, String detail) {
    this(
        file,
        offset,
        index,
        detail,
        "If a healthy majority has the data, rebuild this replica. On a RaftHost, run \"balsa"
            + " groups rebuild GROUP HOST\". On a standalone node, see \"Disk lost\" in"
            + " docs/operate/runbooks.md");
  }

  /**
   * Creates the exception for data that needs another repair than that of one group.
   *
   * @param file the corrupt file
   * @param offset the offset of the first corrupt byte
   * @param index the index of the first log entry that is affected, 0 if there is none
   * @param detail the kind of corruption
   * @param advice the steps of the repair, without the final period
   */
  public CorruptDataException(String file, long offset, long index, String detail, String advice) {
    super(
        ("%s is corrupt at offset %s%s: %s. %s. Do not restore an older copy of the directory:"
                + " acknowledged commands could be lost.")
            .formatted(
                file,
                offset,
                index > 0 ? ", from log index " + index + " on" : "",
                detail,
                advice));
    this.file = file;
    this.offset = offset;
    this.index = index;
  }

  /**
   * Returns the path of the corrupt file.
   *
   * @return the path
   */
  public String file() {
    return file;
  }

  /**
   * Returns the offset of the first corrupt byte in the file.
   *
   * @return the offset of the first corrupt byte
   */
  public long offset() {
    return offset;
  }

  /**
   * Returns the index of the first log entry that the corruption affects.
   *
   * @return an index in the log, 0 if no entry is affected
   */
  public long index() {
    return index;
  }
}
