package io.balsa.raft.examples.guide;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.coordination.Coordination;
import io.balsa.raft.coordination.Grant;
import io.balsa.raft.coordination.LocalCoordination;
import org.junit.jupiter.api.Test;

class LostLockTest {
  // docs/guides/coordination.md begins
  @Test
  void anotherProcessGetsTheLock() throws Exception {
    LocalCoordination cluster = new LocalCoordination();
    Coordination ann = cluster.connect();
    Coordination bob = cluster.connect();
    Grant grant = ann.lock("printer").acquire();
    cluster.loseSession(ann); // as after a long pause
    assertThat(grant.isValid()).isFalse();
    assertThat(bob.lock("printer").acquire().token()).isGreaterThan(grant.token());
  }
  // docs/guides/coordination.md ends
}
