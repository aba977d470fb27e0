package io.balsa.raft.internal.apply;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.CommandFailedException;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.internal.support.Throwables;
import java.nio.ByteBuffer;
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

  CommandFailedException failure() {
    return new CommandFailedException(
        "the command at index %d was undone, because the state machine threw %s"
            .formatted(command, exception));
  }
}
