package io.balsa.raft.storage.file;

import io.balsa.raft.StorageException;
import java.nio.file.Path;

/** A newer version of the library has written a file. The file is not corrupt. */
public final class NewerFormatException extends StorageException {
  private static final long serialVersionUID = 1L;

  private NewerFormatException(Path file, String what, long found, long supported) {
    super(
        ("%s has %s %s, but this version of the library supports at most %s. No file was changed."
                + " Start the node with the newer version that it had before")
            .formatted(file, what, found, supported));
  }

  /** Refuses a format that is newer than the supported one. */
  public static void check(Path file, String what, long found, long supported)
      throws NewerFormatException {
    if (found > supported) {
      throw new NewerFormatException(file, what, found, supported);
    }
  }
}
