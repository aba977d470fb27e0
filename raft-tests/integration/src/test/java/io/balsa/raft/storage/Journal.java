package io.balsa.raft.storage;

import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.store.NodeStorage;
import io.balsa.raft.internal.store.SharedStorage;
import io.balsa.raft.spi.LogStorage;
import io.balsa.raft.storage.file.FileIo;
import io.balsa.raft.storage.internal.SharedDirectoryStorage;
import io.balsa.raft.storage.wal.DataDirectory;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/** A minimal log storage that also runs on a simulated disk: a map, and a file of its writes. */
public class Journal implements LogStorage {
  private static final int HEADER = 8;

  private final Path file;
  private final Map<Key, byte[]> records = new LinkedHashMap<>();
  private FileChannel channel;
  private long end;

  public Journal(Path directory) {
    file = directory.resolve("journal");
  }

  public static NodeStorage ofNode(Path directory) throws IOException {
    return NodeStorage.of(FileStorage.open(directory, new Journal(directory.resolve("log"))));
  }

  public static SharedStorage ofHost(Path directory, Environment environment) throws IOException {
    Journal log = new Journal(directory.resolve("log"));
    return new SharedDirectoryStorage(new DataDirectory(directory), log, environment, false);
  }

  /** Rewrites the file, because a failed fsync can leave bytes that are visible but not durable. */
  @Override
  public synchronized void open() throws IOException {
    records.clear();
    if (FileIo.exists(file)) {
      replay(ByteBuffer.wrap(Files.readAllBytes(file)));
    }
    ByteBuffer all = encode(records);
    end = all.remaining();
    FileIo.createDurably(file.getParent());
    FileIo.replace(file, all);
    channel = FileIo.openForWriting(file);
  }

  private void replay(ByteBuffer in) {
    while (in.remaining() >= HEADER) {
      int length = in.getInt();
      int checksum = in.getInt();
      if (length < 0
          || length > in.remaining()
          || checksum != FileIo.checksum(1, in.slice(in.position(), length))) {
        return;
      }
      for (int limit = in.position() + length; in.position() < limit; ) {
        Key key = new Key(in.getInt(), in.getLong());
        byte[] record = new byte[in.getInt()];
        in.get(record);
        records.put(key, record);
      }
    }
  }

  private static ByteBuffer encode(Map<Key, byte[]> batch) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(bytes);
    out.write(new byte[HEADER]);
    for (Map.Entry<Key, byte[]> record : batch.entrySet()) {
      out.writeInt(record.getKey().log());
      out.writeLong(record.getKey().index());
      out.writeInt(record.getValue().length);
      out.write(record.getValue());
    }
    ByteBuffer all = ByteBuffer.wrap(bytes.toByteArray());
    int length = all.limit() - HEADER;
    return all.putInt(0, length).putInt(4, FileIo.checksum(1, all.slice(HEADER, length)));
  }

  @Override
  public synchronized void write(Map<Key, byte[]> batch) throws IOException {
    ByteBuffer bytes = encode(batch);
    FileIo.write(channel, bytes, end);
    channel.force(true);
    end += bytes.limit();
    records.putAll(batch);
  }

  @Override
  public synchronized byte[] read(Key key) throws IOException {
    return records.get(key);
  }

  @Override
  public synchronized void compact(int log, long firstKept) throws IOException {
    records.keySet().removeIf(key -> key.log() == log && key.index() < firstKept);
  }

  @Override
  public synchronized void close() throws IOException {
    channel.close();
  }
}
