package io.balsa.raft.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.coordination.Coordination;
import io.balsa.raft.coordination.GrantLostException;
import io.balsa.raft.coordination.LocalCoordination;
import java.lang.ref.WeakReference;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ClusterLockRegistryTest {
  private final LocalCoordination cluster = new LocalCoordination();
  private final Coordination coordination = cluster.connect();
  private final ClusterLockRegistry registry = new ClusterLockRegistry(coordination);

  @Test
  void keysWithTheSameTextShareALock() {
    registry.obtain(17).lock();
    assertThatThrownBy(registry.obtain(18)::unlock)
        .isInstanceOf(IllegalMonitorStateException.class);
    registry.obtain("17").unlock();
    assertThat(cluster.connect().lock("17").asLock().tryLock()).isTrue();
  }

  @Test
  void forgetsUnusedKeysButNotTheirOwners() {
    registry.obtain("held").lock();
    WeakReference<String> order = obtainOnce();
    while (order.get() != null) {
      assertThat(Thread.interrupted()).as("the test has timed out").isFalse();
      System.gc();
      registry.obtain("other");
    }
    registry.expireUnusedOlderThan(0);
    assertThat(cluster.connect().lock("held").asLock().tryLock()).isFalse();
    registry.obtain("held").unlock();
    assertThat(cluster.connect().lock("held").asLock().tryLock()).isTrue();
  }

  private WeakReference<String> obtainOnce() {
    String key = UUID.randomUUID().toString();
    registry.obtain(key);
    return new WeakReference<>(key);
  }

  @Test
  void onlyTheOwnerRenewsALock() {
    registry.obtain("a").lock();
    registry.renewLock("a");
    assertThatThrownBy(() -> CompletableFuture.runAsync(() -> registry.renewLock("a")).join())
        .hasCauseInstanceOf(IllegalMonitorStateException.class);
    coordination.close();
    assertThatThrownBy(() -> registry.renewLock("a")).isInstanceOf(GrantLostException.class);
  }
}
