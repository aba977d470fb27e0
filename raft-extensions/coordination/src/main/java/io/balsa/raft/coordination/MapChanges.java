package io.balsa.raft.coordination;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A page of changes, with which a reader brings its copy of a map up to date; see {@link
 * ChangeLog}.
 *
 * @param isReset whether this page and the following ones replace all entries of the reader
 * @param entries the entries by key, or null for each removed entry
 * @param next the start of the next page
 */
record MapChanges(boolean isReset, Map<String, @Nullable MapEntry> entries, Cursor next) {
  /**
   * The progress of a reader.
   *
   * @param since the reader needs all removals after this log index
   * @param index the log index of the next change
   * @param key the key of the next change, or an empty string if the reader has read the last page
   */
  record Cursor(long since, long index, String key) {
    static final Cursor START = after(-1);

    static Cursor after(long index) {
      return new Cursor(index, index + 1, "");
    }

    boolean hasMore() {
      return !key.isEmpty();
    }

    void write(DataOutputStream out) throws IOException {
      out.writeLong(since);
      out.writeLong(index);
      out.writeUTF(key);
    }

    static Cursor read(DataInputStream in) throws IOException {
      return new Cursor(in.readLong(), in.readLong(), in.readUTF());
    }
  }
}
