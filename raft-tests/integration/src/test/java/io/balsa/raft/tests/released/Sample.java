package io.balsa.raft.tests.released;

import static io.balsa.raft.tests.released.SampleGroups.COMBINED;
import static io.balsa.raft.tests.released.SampleGroups.COORDINATION;
import static io.balsa.raft.tests.released.SampleGroups.NO_DIGEST;
import static io.balsa.raft.tests.released.SampleGroups.UNUSED_APPLICATION;
import static io.balsa.raft.tests.released.SampleGroups.WHOLE_LOG;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftHost;
import io.balsa.raft.StateMachine;
import io.balsa.raft.cli.Balsa;
import io.balsa.raft.coordination.CoordinationBytes;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.store.Identity;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.store.NodeStorage;
import io.balsa.raft.internal.store.SharedStorage;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.storage.Backup;
import io.balsa.raft.storage.Journal;
import io.balsa.raft.storage.TestStorage;
import io.balsa.raft.transport.netty.NettyTransport;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A kind of stored data that each release records. A sample has the directory {@code data}, and the
 * encoded queries that read its state.
 */
public enum Sample {
  /** The write-ahead log and the snapshots of a host. */
  ENTRIES {
    @Override
    void writeData(Path data, Path scratch) throws IOException {
      try (SharedStorage host = TestStorage.openHost(data, SEGMENT_BYTES)) {
        writeGroups(
            host, ADDRESS, COORDINATION, COMBINED, WHOLE_LOG, UNUSED_APPLICATION, NO_DIGEST);
      }
    }

    @Override
    void describeData(Path data, Map<String, byte[]> queries, Transcript out) throws IOException {
      try (SharedStorage host = TestStorage.openHost(data, SEGMENT_BYTES)) {
        describeGroups(host, queries, out);
      }
    }
  },

  /** The records of a {@code LogStorage}, with a deleted group between two others. */
  LOG_STORAGE {
    @Override
    void writeData(Path data, Path scratch) throws IOException {
      try (SharedStorage host = Journal.ofHost(data, ENVIRONMENT)) {
        writeGroups(host, ADDRESS, COMBINED, COORDINATION, WHOLE_LOG);
        host.delete(COORDINATION);
      }
    }

    @Override
    void describeData(Path data, Map<String, byte[]> queries, Transcript out) throws IOException {
      try (SharedStorage host = Journal.ofHost(data, ENVIRONMENT)) {
        describeGroups(host, queries, out);
      }
    }
  },

  /** The directory that {@code balsa backup} writes for several groups. */
  BACKUP {
    @Override
    void writeData(Path data, Path scratch) throws IOException {
      NettyTransport transport = NettyTransport.insecure("127.0.0.1:0");
      SharedStorage storage = TestStorage.openHost(scratch, SEGMENT_BYTES);
      writeGroups(storage, transport.address(), COORDINATION, WHOLE_LOG, UNUSED_APPLICATION);
      try (RaftHost<StateMachine> host =
          RaftHost.builder("n1", SampleGroups::stateMachine)
              .configure(group -> group.version(SampleGroups.VERSION))
              .storage(storage)
              .transport(transport)
              .start()) {
        host.groups().values().forEach(node -> node.ready().join());
        balsa("backup", data.toString(), "--nodes=" + transport.address());
      }
    }

    /** A restore chooses new ids, terms and indexes, so they are not described. */
    @Override
    void describeData(Path data, Map<String, byte[]> queries, Transcript out) throws IOException {
      try (Stream<Path> files = Files.list(data)) {
        for (Path file : files.filter(f -> f.toString().endsWith(".backup")).sorted().toList()) {
          Backup backup = Backup.read(file);
          out.add(
              "backup of %s at %s, version %d", backup.group(), backup.time(), backup.version());
          out.add("%s", StoreReader.of(backup.snapshot()));
        }
      }
      Path restored = data.resolveSibling("restored");
      balsa("restore", data.toString(), "--data=" + restored, "--node=n1", "--address=" + ADDRESS);
      try (SharedStorage host = TestStorage.openHost(restored, SEGMENT_BYTES)) {
        for (String group : new TreeSet<>(host.groups())) {
          out.add("group %s", group);
          new NodeReader(group, queries, out).describe(host.group(group));
        }
      }
    }
  },

  /** The directory of a node after {@code balsa recover}, which keeps its uncommitted entries. */
  RECOVERED {
    @Override
    void writeData(Path data, Path scratch) throws IOException {
      try (NodeStorage storage = TestStorage.open(data, SEGMENT_BYTES);
          LogStore store = storage.open(COMBINED, IDENTITY, ENVIRONMENT)) {
        LogBuilder log = new LogBuilder(store, COMBINED);
        SampleLog.writeTo(log, COMBINED, "old:1");
        log.configuration("voter n1=old:1", "voter n2=n2:1");
        log.command(CoordinationBytes.add("visits", 100));
        store.sync();
      }
      balsa("recover", "--take=" + data, "--address=" + ADDRESS, "--accept-data-loss");
    }

    @Override
    void describeData(Path data, Map<String, byte[]> queries, Transcript out) throws IOException {
      try (NodeStorage storage = TestStorage.open(data, SEGMENT_BYTES)) {
        describeGroup(storage, COMBINED, queries, out);
      }
    }
  };

  static final String ADDRESS = "n1:1";

  private static final int SEGMENT_BYTES = 64 << 10;
  private static final Environment ENVIRONMENT =
      TestStorage.quiet(Environment.system(), SEGMENT_BYTES);
  private static final Identity IDENTITY = new Identity(null, new NodeId("n1"), new UUID(1, 2));

  abstract void writeData(Path data, Path scratch) throws IOException;

  abstract void describeData(Path data, Map<String, byte[]> queries, Transcript out)
      throws IOException;

  /** Returns the end of the names of this sample's files, after the version. */
  public String suffix() {
    return "." + name().toLowerCase(Locale.ROOT).replace('_', '-') + ".zip";
  }

  /** Writes the sample with the present code. Files in {@code scratch} are no part of it. */
  public void write(Path directory, Path scratch) throws IOException {
    writeData(directory.resolve("data"), scratch);
    Files.write(
        directory.resolve("queries.txt"),
        SampleLog.queries().entrySet().stream()
            .map(query -> query.getKey() + " " + HexFormat.of().formatHex(query.getValue()))
            .toList());
  }

  /** Opens the sample with the present code, which changes it, and returns all that it contains. */
  public List<String> describe(Path directory) throws IOException {
    Map<String, byte[]> queries = new LinkedHashMap<>();
    for (String line : Files.readAllLines(directory.resolve("queries.txt"))) {
      String[] words = line.split(" ", 2);
      queries.put(words[0], HexFormat.of().parseHex(words[1]));
    }
    Transcript out = new Transcript();
    describeData(directory.resolve("data"), queries, out);
    return out.lines();
  }

  private static void writeGroups(SharedStorage host, String address, String... groups)
      throws IOException {
    for (String group : groups) {
      try (NodeStorage storage = host.group(group);
          LogStore store = storage.open(group, IDENTITY, ENVIRONMENT)) {
        SampleLog.writeTo(new LogBuilder(store, group), group, address);
        store.sync();
      }
    }
  }

  private static void describeGroups(
      SharedStorage host, Map<String, byte[]> queries, Transcript out) throws IOException {
    for (String group : new TreeSet<>(host.groups())) {
      describeGroup(host.group(group), group, queries, out);
    }
  }

  private static void describeGroup(
      NodeStorage storage, String group, Map<String, byte[]> queries, Transcript out)
      throws IOException {
    out.add("group %s", group);
    Identity other = new Identity(null, IDENTITY.nodeId(), new UUID(9, 9));
    try (LogStore store = storage.open(group, other, ENVIRONMENT)) {
      StoreReader.describe(store, group, out);
    }
    new NodeReader(group, queries, out).describe(storage);
  }

  private static void balsa(String... arguments) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(bytes, true, UTF_8);
    assertThat(Balsa.run(out, out, arguments)).as(() -> bytes.toString(UTF_8)).isZero();
  }
}
