package io.balsa.raft.internal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.Effects;
import io.balsa.raft.internal.event.LoopEvent;
import io.balsa.raft.internal.event.Mailbox;
import io.balsa.raft.internal.fakes.IdleRunner;
import io.balsa.raft.internal.fakes.KeptPackets;
import io.balsa.raft.internal.fakes.NoStore;
import io.balsa.raft.internal.monitor.EventRecorder;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.internal.settings.TestSettings;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.SnapshotMetadata;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class SnapshotDownloadTest {
  private static final NodeId LEADER = new NodeId("n2");
  private static final Configuration CONFIGURATION =
      Configuration.of(List.of(new Member(LEADER, "h2:1")));
  private static final SnapshotMetadata SNAPSHOT =
      new SnapshotMetadata(new UUID(1, 1), new LogPosition(1, 9), 0, CONFIGURATION, 1 << 20);
  private static final SnapshotMetadata LATER =
      new SnapshotMetadata(new UUID(1, 2), new LogPosition(1, 20), 0, CONFIGURATION, 1 << 20);
  private static final Effects.Fetch FROM_NEXT_LEADER = new Effects.Fetch(new NodeId("n3"), LATER);
  private static final int MIN_TIMEOUT = 10;
  private static final byte[] CHUNK = new byte[100];

  private final EventRecorder events = TestSettings.events();
  private final KeptPackets packets = new KeptPackets();
  private final Mailbox<SnapshotWorker.Task> disk = new Mailbox<>(new IdleRunner());
  private final SnapshotDownload download =
      new SnapshotDownload(
          new NoStore(),
          new SnapshotContext(
              TestSettings.of(Configuration.NONE), events, null, packets, null, disk, null),
          MIN_TIMEOUT);

  /** Requested chunks that are being transferred, one after the other. */
  private final Deque<Long> link = new ArrayDeque<>();

  private Effects.Fetch offer = new Effects.Fetch(LEADER, SNAPSHOT);
  private int requests;
  private long received;
  private long now;

  /**
   * Advances the time, with a given transfer time for each chunk. The leader repeats its offer at
   * each tick.
   */
  private void pass(int ticks, int ticksForChunk) {
    long busySince = now;
    for (long end = now + ticks; now < end; now++) {
      download.fetch(offer, now);
      if (!link.isEmpty() && now - busySince >= ticksForChunk) {
        busySince = now;
        int checksum = Packet.SnapshotChunk.checksumOf(CHUNK);
        download.onChunk(
            LEADER, new Packet.SnapshotChunk(SNAPSHOT.id(), link.remove(), checksum, CHUNK));
      }
      for (SnapshotWorker.Task task : disk.take()) {
        received += task instanceof SnapshotWorker.Task.Chunk ? CHUNK.length : 0;
        download.onChunkWanted(new LoopEvent.ChunkWanted(null, SNAPSHOT, received), now);
      }
      busySince = link.isEmpty() ? now : busySince;
      for (Packet packet : packets.packets) {
        requests++;
        link.add(((Packet.SnapshotRequest) packet).offset());
      }
      packets.packets.clear();
    }
  }

  /** A repeated request would transfer a chunk twice and delay the next ones. */
  @Test
  void sn10_requestsChunkOnceOnSlowLink() {
    pass(35 * 100, 35);
    assertThat(received / CHUNK.length).isBetween(90L, 100L);
    assertThat(requests).isLessThan(110);
  }

  @Test
  void sn08_repeatsLostRequestSoonOnFastLink() {
    pass(10 * MIN_TIMEOUT, 1);
    link.clear();
    long before = received;
    pass(3 * MIN_TIMEOUT, 1);
    assertThat(received).isGreaterThan(before);
  }

  @Test
  void sn08_repeatsRequestAtOnceAfterBrokenConnection() {
    pass(35 * 10, 35);
    link.clear();
    download.onDisconnected(new NodeId("n9"));
    pass(1, 1);
    assertThat(link).as("the node does not send the snapshot").isEmpty();
    download.onDisconnected(LEADER);
    pass(1, 1);
    assertThat(link).hasSize(1);
  }

  /** In a host, the link refuses requests while other groups download. */
  @Test
  void repeatsARefusedRequestAtOnce() {
    packets.room = 0;
    pass(20 * MIN_TIMEOUT, 1);

    packets.room = 1;
    pass(1, 1);

    assertThat(requests).isOne();
  }

  @Test
  void sn08_resetsTimeoutForNextSnapshot() {
    pass(35 * 10, 35);
    assertThat(begins(LATER)).isTrue();
    download.onChunkWanted(new LoopEvent.ChunkWanted(null, LATER, 0), now);
    packets.packets.clear();
    download.fetch(new Effects.Fetch(LEADER, LATER), now + MIN_TIMEOUT);
    assertThat(packets.packets).hasSize(1);
  }

  /** Returns whether the offer of a snapshot starts its download. */
  private boolean begins(SnapshotMetadata offered) {
    download.fetch(new Effects.Fetch(LEADER, offered), now);
    return disk.take().stream()
        .anyMatch(t -> t instanceof SnapshotWorker.Task.Receive r && r.snapshot().equals(offered));
  }

  /** Every node takes its own snapshots, so the next leader offers another one. */
  @Test
  void sn08_continuesFormerLeadersSnapshotAfterLeaderChange() {
    pass(10 * MIN_TIMEOUT, 1);
    long before = received;
    offer = FROM_NEXT_LEADER;
    pass(10 * MIN_TIMEOUT, 1);
    assertThat(received).isGreaterThanOrEqualTo(2 * before);
  }

  /** Otherwise, each change of the leader would begin the download of a large snapshot again. */
  @Test
  void sn08_continuesAfterLeaderChangeAlthoughChunksWereLostBefore() {
    for (int i = 0; i < 5; i++) {
      pass(10 * MIN_TIMEOUT, 1);
      link.clear();
    }
    pass(10 * MIN_TIMEOUT, 1);
    long before = received;
    link.clear(); // the former leader is lost with the next chunk
    offer = FROM_NEXT_LEADER;
    pass(10 * MIN_TIMEOUT, 1);
    assertThat(received).isGreaterThan(before);
  }

  @Test
  void sn08_startsNextLeadersSnapshotWhenFormerLeaderIsSilent() {
    pass(10 * MIN_TIMEOUT, 1);
    for (long end = now + 10 * MIN_TIMEOUT; disk.take().isEmpty(); now++) {
      assertThat(now).isLessThan(end);
      download.fetch(FROM_NEXT_LEADER, now);
    }
    packets.packets.clear();
    download.onChunkWanted(new LoopEvent.ChunkWanted(null, LATER, 0), now);
    assertThat(packets.packets).containsExactly(new Packet.SnapshotRequest(LATER.id(), 0));
  }

  private void receiveTheLastChunk() {
    assertThat(begins(SNAPSHOT)).isTrue();
    long offset = SNAPSHOT.bytes() - CHUNK.length;
    download.onChunkWanted(new LoopEvent.ChunkWanted(null, SNAPSHOT, offset), now);
    int checksum = Packet.SnapshotChunk.checksumOf(CHUNK);
    download.onChunk(LEADER, new Packet.SnapshotChunk(SNAPSHOT.id(), offset, checksum, CHUNK));
  }

  /**
   * The verification of a large snapshot takes minutes, and the leader may always have a later one
   * by then.
   */
  @Test
  void sn08_keepsSnapshotDuringVerification() {
    receiveTheLastChunk();
    assertThat(begins(LATER)).isFalse();
    assertThat(download.onReceived(SNAPSHOT)).isTrue();
    assertThat(begins(LATER)).isTrue();
  }

  @Test
  void sn08_receivesNextSnapshotAfterCorruptOrObsoleteOne() {
    receiveTheLastChunk();
    download.onFailed(new IOException("corrupt"), now);
    now += 100 * MIN_TIMEOUT;
    assertThat(begins(LATER)).isTrue();
    download.advanceCommitIndex(LATER.index());
    assertThat(begins(SNAPSHOT)).isTrue();
  }

  @Test
  void lastingFailureIsLoggedOnceAndNamedUntilTheLogHasReachedTheSnapshot() {
    for (int i = 0; i < 10; i++) {
      assertThat(begins(SNAPSHOT)).isTrue();
      download.onFailed(new IOException("Disk quota exceeded"), now);
      download.advanceCommitIndex(SNAPSHOT.index() - 1);
      now += 100 * MIN_TIMEOUT;
    }
    assertThat(events.latest()).as("the begin and the failure").hasSize(2);
    assertThat(download.problem()).contains("Disk quota exceeded");
    download.advanceCommitIndex(SNAPSHOT.index());
    assertThat(download.problem()).isEmpty();
  }
}
