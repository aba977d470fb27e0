package io.balsa.raft.testkit.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.NonReadableChannelException;
import java.nio.channels.NonWritableChannelException;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;

/**
 * A channel of a file, or of a directory, which can only be forced.
 *
 * <ul>
 *   <li>After the death of the process every operation fails, and closing has no effect.
 *   <li>An operation on an interrupted thread closes the channel.
 *   <li>Operations at the position of the channel run one after the other. Operations with an
 *       explicit offset do not wait for them.
 * </ul>
 */
final class OpenFile extends FileChannel {
  private static final int CHUNK = 64 << 10;

  private final Mount mount;
  private final Node node;
  private final String path;
  private final OpenMode mode;
  private final Object positionLock = new Object();

  /** Unused in append mode. */
  private long position;

  OpenFile(Mount mount, Node node, String path, OpenMode mode) {
    this.mount = mount;
    this.node = node;
    this.path = path;
    this.mode = mode;
  }

  Node node() {
    return node;
  }

  String path() {
    return path;
  }

  private DiskOperations driver() throws IOException {
    if (!isOpen()) {
      throw new ClosedChannelException();
    }
    if (Thread.currentThread().isInterrupted()) {
      close();
      throw new ClosedByInterruptException();
    }
    return mount.driver();
  }

  private DiskOperations readable() throws IOException {
    DiskOperations driver = driver();
    if (!mode.reads()) {
      throw new NonReadableChannelException();
    }
    return driver;
  }

  private DiskOperations writable() throws IOException {
    DiskOperations driver = driver();
    if (!mode.writes()) {
      throw new NonWritableChannelException();
    }
    return driver;
  }

  private FileNode file() throws IOException {
    if (node instanceof FileNode file) {
      return file;
    }
    throw new IOException(path + ": Is a directory");
  }

  private static void checkNotNegative(long number) {
    if (number < 0) {
      throw new IllegalArgumentException(number + " is negative");
    }
  }

  @Override
  public int read(ByteBuffer bytes, long offset) throws IOException {
    checkNotNegative(offset);
    return readable().read(mount, file(), path, bytes, offset);
  }

  @Override
  public int read(ByteBuffer bytes) throws IOException {
    synchronized (positionLock) {
      int n = read(bytes, position);
      position += Math.max(0, n);
      return n;
    }
  }

  @Override
  public long read(ByteBuffer[] bytes, int offset, int length) throws IOException {
    long total = 0;
    for (int i = offset; i < offset + length; i++) {
      while (bytes[i].hasRemaining()) {
        int n = read(bytes[i]);
        if (n < 0) {
          return total == 0 ? -1 : total;
        }
        total += n;
      }
    }
    return total;
  }

  @Override
  public int write(ByteBuffer bytes, long offset) throws IOException {
    checkNotNegative(offset);
    return writable().write(mount, file(), path, bytes, offset, mode);
  }

  @Override
  public int write(ByteBuffer bytes) throws IOException {
    synchronized (positionLock) {
      int n = write(bytes, position);
      position += n;
      return n;
    }
  }

  @Override
  public long write(ByteBuffer[] bytes, int offset, int length) throws IOException {
    long total = 0;
    for (int i = offset; i < offset + length; i++) {
      while (bytes[i].hasRemaining()) {
        total += write(bytes[i]);
      }
    }
    return total;
  }

  @Override
  public long position() throws IOException {
    if (mode.appends()) {
      return size();
    }
    driver();
    synchronized (positionLock) {
      return position;
    }
  }

  @Override
  public FileChannel position(long newPosition) throws IOException {
    checkNotNegative(newPosition);
    driver();
    synchronized (positionLock) {
      position = newPosition;
    }
    return this;
  }

  @Override
  public long size() throws IOException {
    return driver().size(mount, node);
  }

  @Override
  public FileChannel truncate(long size) throws IOException {
    checkNotNegative(size);
    writable().truncate(mount, file(), path, size);
    synchronized (positionLock) {
      position = Math.min(position, size);
    }
    return this;
  }

  @Override
  public void force(boolean metaData) throws IOException {
    driver().force(mount, node, path);
  }

  @Override
  public long transferTo(long offset, long count, WritableByteChannel target) throws IOException {
    checkNotNegative(count);
    ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(count, CHUNK));
    read(bytes, offset);
    return target.write(bytes.flip());
  }

  @Override
  public long transferFrom(ReadableByteChannel source, long offset, long count) throws IOException {
    checkNotNegative(count);
    if (offset > size()) {
      return 0;
    }
    ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(count, CHUNK));
    source.read(bytes);
    bytes.flip();
    long at = offset;
    while (bytes.hasRemaining()) {
      at += write(bytes, at);
    }
    return at - offset;
  }

  @Override
  public MappedByteBuffer map(MapMode mapMode, long offset, long size) {
    throw Mount.unsupported("mapping a file into memory");
  }

  @Override
  public FileLock tryLock(long offset, long size, boolean shared) throws IOException {
    DiskOperations driver = shared ? readable() : writable();
    return driver.lock(mount, path, new RegionLock(this, mount, node, offset, size, shared));
  }

  /** Only this process can hold locks, so there is nothing to wait for. */
  @Override
  public FileLock lock(long offset, long size, boolean shared) throws IOException {
    return tryLock(offset, size, shared);
  }

  @Override
  protected void implCloseChannel() {
    mount.closed(this);
  }
}
