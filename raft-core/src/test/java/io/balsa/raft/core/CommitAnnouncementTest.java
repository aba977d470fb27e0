package io.balsa.raft.core;

import static io.balsa.raft.core.Progress.ANNOUNCEMENTS_PER_TICK;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** n1 leads, and n4 is a learner. Each test starts right after a round of heartbeats. */
class CommitAnnouncementTest {
  private final Cluster cluster = new Cluster(Cluster.OPTIONS, Cluster::fixedRandom, null);

  @BeforeEach
  void electLeader() {
    cluster.form(
        Cluster.configuration(List.of("n1", "n2", "n3"), List.of("n4")), "n1", "n2", "n3", "n4");
    cluster.elect("n1").rounds(Cluster.OPTIONS.heartbeatTicks());
    cluster.sent().clear();
  }

  @Test
  void isolatedWriteIsAnnouncedOnceWithoutATick() {
    write();
    assertThat(cluster.hasConverged()).isTrue();
    cluster.round();
    assertThat(heartbeatsTo("n2")).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"n3", "n4"})
  void nodeWhoseFsyncEndsAfterTheCommitNeedsNoTick(String slow) {
    cluster.holdDisk(slow);
    write();
    cluster.read("n1"); // its heartbeat has the commit index, but cannot confirm the entry
    cluster.stabilize();
    assertThat(cluster.raft(slow).commitIndex()).isLessThan(cluster.raft("n1").commitIndex());
    cluster.releaseDisk(slow).stabilize();
    assertThat(cluster.hasConverged()).isTrue();
  }

  @Test
  void commitByTheFsyncOfTheLeaderNeedsNoTick() {
    cluster.crash("n3").holdDisk("n1");
    write();
    assertThat(cluster.hasConverged()).isFalse();
    cluster.releaseDisk("n1").stabilize();
    assertThat(cluster.hasConverged()).isTrue();
  }

  @Test
  void onlyTheLastOfPipelinedWritesIsAnnounced() {
    cluster.propose("n1", "a");
    cluster.propose("n1", "b");
    cluster.stabilize();
    assertThat(cluster.hasConverged()).isTrue();
    assertThat(heartbeatsTo("n2")).isEqualTo(1);
  }

  @Test
  void burstHasFewAnnouncementsAndTheLastOneAtTheNextTick() {
    for (int i = 0; i < 50; i++) {
      write();
    }
    assertThat(heartbeatsTo("n2")).isEqualTo(ANNOUNCEMENTS_PER_TICK);
    cluster.round();
    assertThat(cluster.hasConverged()).isTrue();
    write();
    assertThat(cluster.hasConverged()).isTrue();
  }

  @Test
  void readOfAFollowerRenewsOnlyItsOwnAnnouncements() {
    for (int i = 0; i < ANNOUNCEMENTS_PER_TICK; i++) {
      write();
    }
    cluster.read("n2");
    cluster.stabilize().sent().clear();
    for (int i = 0; i < 50; i++) {
      write();
    }
    assertThat(heartbeatsTo("n2")).isEqualTo(ANNOUNCEMENTS_PER_TICK);
    assertThat(heartbeatsTo("n3")).isZero();
  }

  @Test
  void nextHeartbeatReplacesALostAnnouncement() {
    commitAndKeepAnnouncementsInFlight();
    cluster.drop(packet -> true);
    cluster.rounds(Cluster.OPTIONS.heartbeatTicks());
    assertThat(cluster.hasConverged()).isTrue();
  }

  @Test
  void announcementStartsNoRound() {
    long round = cluster.raft("n1").round();
    write();
    assertThat(cluster.raft("n1").round()).isEqualTo(round);
  }

  @Test
  void responseToAnAnnouncementConfirmsNoLaterRead() {
    commitAndKeepAnnouncementsInFlight();
    cluster.deliver();
    cluster.read("n1");
    cluster.drop(packet -> packet.message() instanceof Message.AppendEntries);
    assertThat(cluster.wires()).hasSize(3);
    cluster.stabilize();
    assertThat(cluster.readable()).isEmpty();
  }

  private void write() {
    cluster.propose("n1", "a");
    cluster.stabilize();
  }

  private void commitAndKeepAnnouncementsInFlight() {
    cluster.propose("n1", "a");
    cluster.deliver();
    cluster.deliver();
    assertThat(cluster.wires()).hasSize(3);
  }

  private long heartbeatsTo(String name) {
    return cluster.sent().stream()
        .filter(p -> p.to().equals(Cluster.id(name)))
        .filter(p -> p.message() instanceof Message.AppendEntries m && m.entries().isEmpty())
        .count();
  }
}
