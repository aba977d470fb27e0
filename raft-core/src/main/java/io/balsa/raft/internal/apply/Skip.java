package io.balsa.raft.internal.apply;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.CommandFailedException;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.support.Throwables;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * An entry of type SKIP. Its command counts as rejected. No member has reached the commands between
 * the two entries, so those count as not sent, and one rollback is enough however many would throw.
 *
 * @param command the index of the command that has thrown
 * @param index the index of this entry
 * @param exception the text of the leader's exception
 */
@NullMarked
public record Skip(long command, long index, String exception) {
  /** Returns the data of the entry that ends a halt. */
  public static byte[] data(Halt halt) {
    byte[] text = Throwables.brief(halt.cause()).getBytes(UTF_8);
    ByteBuffer data = ByteBuffer.allocate(Long.BYTES + text.length);
    return data.putLong(halt.command().index()).put(text).array();
  }

  public static Skip of(Entry entry) {
    ByteBuffer data = ByteBuffer.wrap(entry.data());
    return new Skip(data.getLong(), entry.index(), UTF_8.decode(data).toString());
  }

  /** Reads the skips of a log that was just opened, from an index on. */
  public static List<Skip> findAll(LogStore store, long first, long batchBytes) throws IOException {
    List<Skip> skips = new ArrayList<>();
    long last = store.recovered().lastIndex();
    long next = first;
    while (next <= last) {
      List<Entry> entries = store.read(next, last, batchBytes);
      entries.stream().filter(e -> e.type() == EntryType.SKIP).forEach(e -> skips.add(of(e)));
      next += entries.size();
    }
    return skips;
  }

  CommandFailedException failure() {
    return new CommandFailedException(
        "the command at index %d was undone, because the state machine threw %s"
            .formatted(command, exception));
  }
}
