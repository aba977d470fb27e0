package io.balsa.raft;

/**
 * Thrown if the data on disk differs from the data that was written and synced. A node with a
 * corrupt log stops, and changes none of its files. A write that was interrupted by a crash is not
 * corruption, because recovery removes it.
 */
public final class CorruptDataException extends StorageException {
  private static final long serialVersionUID = 1L;

  private final String file;
  private final long offset;
  private final long index;

  /**
   * Creates the exception.
   *
   * @param file the corrupt file
   * @param offset the offset of the first corrupt byte
   * @param index the index of the first log entry that is affected
   * @param detail the kind of corruption
   */
  public CorruptDataException(String file, long offset, long index, String detail) {
    super(
        (file + " is corrupt at offset " + offset)
            + (", from log index " + index + " on: " + detail)
            + ". No file was changed. If a healthy majority has the data, move the directory away"
            + " and start this node with an empty directory: the cluster adds the node again. If"
            + " the directory belongs to a RaftHost, delete only each group that does not start. Do not"
            + " restore an older copy of the directory: acknowledged commands could be lost.");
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
   * @return an index in the log
   */
  public long index() {
    return index;
  }
}
