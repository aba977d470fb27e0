package io.balsa.raft.tests.machines;

import static io.balsa.raft.status.NodeStatus.State.DIVERGED;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.CommandContext;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.tests.support.SingleThreadCluster;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.stream.IntStream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Without a digest, the bytes that {@code restore} leaves unread can show a loss of data. */
class UnreadSnapshotTest {
  private static final int ORDERS = 1000;
  private static final int ORDER_BYTES = 100;

  private final SingleThreadCluster cluster = new SingleThreadCluster(List.of("n1"));

  enum Format {
    RETURNS_EARLY,
    ZIP_WITH_UNREAD_INDEX,
    GZIP_THAT_IS_ONLY_FINISHED,
    PADDING_AT_THE_END,
    SMALL_FIELD_THAT_IS_DROPPED,
    SECTION_THAT_IS_READ_AND_DROPPED,
    PADDING_AND_A_SNAPSHOT_THAT_FAILS
  }

  private static final class Orders implements StateMachine {
    final Format format;
    final boolean isLater;
    int count;

    Orders(Format format, boolean isLater) {
      this.format = format;
      this.isLater = isLater;
    }

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      count++;
      return null;
    }

    @Override
    public SnapshotWriter snapshot() {
      int captured = count;
      return out -> write(captured, out);
    }

    private void write(int orders, OutputStream out) throws IOException {
      if (format == Format.ZIP_WITH_UNREAD_INDEX) {
        try (ZipOutputStream zip = new ZipOutputStream(out)) {
          for (int i = 0; i < orders; i++) {
            zip.putNextEntry(new ZipEntry("order " + i));
          }
        }
      } else if (format == Format.GZIP_THAT_IS_ONLY_FINISHED) {
        GZIPOutputStream gzip = new GZIPOutputStream(out);
        writeOrders(orders, gzip);
        gzip.finish();
      } else if (format == Format.PADDING_AND_A_SNAPSHOT_THAT_FAILS && isLater) {
        throw new IOException("no snapshot now");
      } else {
        writeOrders(orders, out);
        out.write(new byte[trailerBytes()]);
      }
    }

    private int trailerBytes() {
      return switch (format) {
        case PADDING_AT_THE_END, PADDING_AND_A_SNAPSHOT_THAT_FAILS -> 1 << 16;
        case SMALL_FIELD_THAT_IS_DROPPED -> isLater ? 0 : 4096;
        case SECTION_THAT_IS_READ_AND_DROPPED -> isLater ? 0 : 1 << 20;
        default -> 0;
      };
    }

    private static void writeOrders(int orders, OutputStream out) throws IOException {
      new DataOutputStream(out).writeInt(orders);
      out.write(new byte[orders * ORDER_BYTES]);
    }

    @Override
    public void restore(InputStream in) throws IOException {
      count = 0;
      if (format == Format.ZIP_WITH_UNREAD_INDEX) {
        for (ZipInputStream zip = new ZipInputStream(in); zip.getNextEntry() != null; ) {
          count++;
        }
      } else if (format == Format.GZIP_THAT_IS_ONLY_FINISHED) {
        readOrders(new GZIPInputStream(in));
      } else if (format == Format.RETURNS_EARLY && isLater) {
        new DataInputStream(new BufferedInputStream(in)).readInt();
      } else {
        readOrders(in);
      }
      if (format == Format.SECTION_THAT_IS_READ_AND_DROPPED) {
        in.transferTo(OutputStream.nullOutputStream());
      }
    }

    private void readOrders(InputStream in) throws IOException {
      count = new DataInputStream(in).readInt();
      in.skipNBytes((long) count * ORDER_BYTES);
    }
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private void takeSnapshot(Format format) {
    RaftNode<Orders> node = cluster.start("n1", new Orders(format, false));
    IntStream.range(0, ORDERS)
        .mapToObj(i -> node.propose(new byte[1]))
        .toList()
        .forEach(cluster::result);
    cluster.result(node.snapshot());
  }

  private int countAfterRestart(Orders release) {
    return cluster.result(cluster.start("n1", release).read(orders -> orders.count));
  }

  @Test
  void restoreThatReturnsEarlyStopsTheNodeUntilARollback() {
    takeSnapshot(Format.RETURNS_EARLY);
    cluster.start("n1", new Orders(Format.RETURNS_EARLY, true));
    cluster.settle();
    assertThat(cluster.states()).containsExactly(DIVERGED);
    assertThat(cluster.health("n1").problem()).contains("8192 of the 100004 bytes");
    assertThat(countAfterRestart(new Orders(Format.RETURNS_EARLY, false))).isEqualTo(ORDERS);
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "RETURNS_EARLY")
  void harmlessUnreadBytesStopNothing(Format format) {
    takeSnapshot(format);
    assertThat(countAfterRestart(new Orders(format, true))).isEqualTo(ORDERS);
  }
}
