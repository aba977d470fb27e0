package io.balsa.raft.examples.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.coordination.Coordination;
import io.balsa.raft.coordination.GrantLostException;
import java.time.Duration;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.integration.support.locks.RenewableLockRegistry;

/** A service injects the starter's registry by its generic type. */
@SpringBootTest(webEnvironment = WebEnvironment.RANDOM_PORT)
@Tag("slow")
class LockRegistryTest {
  @Autowired private RenewableLockRegistry<Lock> registry;
  @Autowired private Coordination coordination;

  @Test
  void lockEndsAfterTheTimeToLiveOfItsLastRenewal() throws InterruptedException {
    Lock lock = registry.obtain("printer");
    lock.lock();
    registry.renewLock("printer", Duration.ofHours(1));
    assertThat(coordination.lock("printer").tryAcquire()).isNull();
    registry.renewLock("printer", Duration.ofMillis(1));
    coordination.lock("printer").acquire().close();
    assertThatThrownBy(lock::unlock).isInstanceOf(GrantLostException.class);
  }
}
