package io.balsa.raft.transport.netty.codec;

import com.google.protobuf.CodedOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Writes protobuf fields into a buffer, from the last field to the first. So the length of a
 * message is known when its head is written.
 *
 * <ul>
 *   <li>Field numbers are below 16, so that a tag takes one byte.
 *   <li>As in proto3, numbers that are 0 are not written.
 * </ul>
 */
final class MessageWriter {
  /** The wire type of numbers. */
  static final int VARINT = 0;

  /** The wire type of bytes, strings and messages. */
  static final int LENGTH_DELIMITED = 2;

  /** The size from which an array is worth a part of its own, in bytes. */
  private static final int MIN_SHARED_BYTES = 8 << 10;

  /** The finished parts of the output: shared arrays, and the slices of the buffer between them. */
  private final Deque<ByteBuffer> parts = new ArrayDeque<>(0);

  private int partBytes;
  private ByteBuffer buffer;

  // The range of the buffer that precedes the finished parts.
  private int start;
  private int limit;

  /** Creates a writer with its own buffer. */
  MessageWriter() {
    this(ByteBuffer.allocate(64));
  }

  /** Creates a writer for a buffer. If the buffer is too small, the writer uses another one. */
  MessageWriter(ByteBuffer buffer) {
    this.buffer = buffer;
    this.start = buffer.capacity();
    this.limit = start;
  }

  /** Returns the number of bytes written so far. */
  int size() {
    return limit - start + partBytes;
  }

  /** Returns everything written since the last {@link #sharedData}, without a copy. */
  ByteBuffer written() {
    return buffer.slice(start, limit - start);
  }

  /** Ends the writing, and returns the whole output in order, without a copy. */
  ByteBuffer[] finish() {
    parts.addFirst(written());
    return parts.toArray(ByteBuffer[]::new);
  }

  private void reserve(int count) {
    if (count > start) {
      int size = limit - start;
      int more = Math.max(buffer.capacity(), Math.addExact(size, count) + 64);
      ByteBuffer larger = ByteBuffer.allocate(Math.addExact(size, more));
      larger.put(more, buffer, start, size);
      buffer = larger;
      start = more;
      limit = more + size;
    }
    start -= count;
  }

  void bytes(byte[] bytes) {
    reserve(bytes.length);
    buffer.put(start, bytes);
  }

  void bytes(ByteBuffer bytes) {
    reserve(bytes.remaining());
    buffer.put(start, bytes, bytes.position(), bytes.remaining());
  }

  void fixed32(int value) {
    reserve(Integer.BYTES);
    buffer.putInt(start, value);
  }

  void fixed64(long value) {
    reserve(Long.BYTES);
    buffer.putLong(start, value);
  }

  private void varint(long value) {
    reserve(CodedOutputStream.computeUInt64SizeNoTag(value));
    int position = start;
    long rest = value;
    while ((rest & ~0x7fL) != 0) {
      buffer.put(position++, (byte) (rest | 0x80));
      rest >>>= 7;
    }
    buffer.put(position, (byte) rest);
  }

  /** Writes a number field, unless the number is 0. */
  void number(int field, long value) {
    if (value != 0) {
      varint(value);
      varint((field << 3) | VARINT);
    }
  }

  /** Writes a field with bytes, unless it is empty. */
  void data(int field, byte[] data) {
    if (data.length != 0) {
      int end = size();
      bytes(data);
      head(field, end);
    }
  }

  /**
   * Writes a field like {@link #data}, but refers to a large array instead of copying it. The array
   * must never change. This saves the leader one copy of a large command for each follower.
   */
  void sharedData(int field, byte[] data) {
    if (data.length < MIN_SHARED_BYTES) {
      data(field, data);
      return;
    }
    int end = size();
    parts.addFirst(written());
    parts.addFirst(ByteBuffer.wrap(data));
    partBytes = end + data.length;
    limit = start;
    head(field, end);
  }

  /**
   * Writes the tag and the length of a field, whose value was written before.
   *
   * @param end the number of bytes that were written before the value
   */
  void head(int field, int end) {
    varint(size() - end);
    varint((field << 3) | LENGTH_DELIMITED);
  }
}
