package io.balsa.raft.transport.netty.codec;

import com.google.protobuf.CodedOutputStream;
import java.nio.ByteBuffer;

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

  private ByteBuffer buffer;
  private int start;

  /** Creates a writer with its own buffer. */
  MessageWriter() {
    this(ByteBuffer.allocate(64));
  }

  /** Creates a writer for a buffer. If the buffer is too small, the writer uses another one. */
  MessageWriter(ByteBuffer buffer) {
    this.buffer = buffer;
    this.start = buffer.capacity();
  }

  /** Returns the number of bytes written so far. */
  int size() {
    return buffer.capacity() - start;
  }

  /** Returns everything written so far, without a copy. */
  ByteBuffer written() {
    return buffer.slice(start, size());
  }

  private void reserve(int count) {
    if (count > start) {
      int size = size();
      int more = Math.max(buffer.capacity(), Math.addExact(size, count) + 64);
      ByteBuffer larger = ByteBuffer.allocate(Math.addExact(size, more));
      larger.put(more, buffer, start, size);
      buffer = larger;
      start = more;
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
   * Writes the tag and the length of a field, whose value was written before.
   *
   * @param end the number of bytes that were written before the value
   */
  void head(int field, int end) {
    varint(size() - end);
    varint((field << 3) | LENGTH_DELIMITED);
  }
}
