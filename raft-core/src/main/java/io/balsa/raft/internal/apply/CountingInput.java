package io.balsa.raft.internal.apply;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;

/** Counts the bytes that one thread reads, so that other threads can report its progress. */
@NullMarked
final class CountingInput extends FilterInputStream {
  private final AtomicLong count;

  CountingInput(InputStream in, AtomicLong count) {
    super(in);
    this.count = count;
  }

  @Override
  public int read() throws IOException {
    int value = in.read();
    add(value < 0 ? 0 : 1);
    return value;
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    int read = in.read(bytes, offset, length);
    add(Math.max(read, 0));
    return read;
  }

  /** Without a fence, because some callers read byte by byte. */
  private void add(int bytes) {
    count.setOpaque(count.getPlain() + bytes);
  }
}
