package io.balsa.raft.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A thread that has lost a lock cannot write, but never stays blocked. */
class AcquiredGrantsTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final LocalCoordination cluster = new LocalCoordination();
  private final Coordination ann = cluster.connect();
  private final Coordination bob = cluster.connect();

  private void assertCannotWrite() {
    assertThatThrownBy(ann.map("m").put("k", "late")::join)
        .hasCauseInstanceOf(GrantLostException.class)
        .hasMessageContaining("Close the grant");
  }

  private void assertCanWrite() {
    assertThat(ann.counter("c").add(1).join()).isPositive();
  }

  private static void onAnotherThread(Runnable action) {
    CompletableFuture.runAsync(action, Thread.ofVirtual()::start).join();
  }

  @Test
  void lateWriteAndItsRetriesKeepTheValueOfTheNextHolder() throws InterruptedException {
    try (Grant _ = ann.lock("a").acquire()) {
      cluster.loseSession(ann);
      try (Grant _ = bob.lock("a").acquire()) {
        bob.map("m").put("k", "bob").join();
      }
      cluster.advance(Duration.ofHours(1));
      for (int i = 0; i < 10; i++) {
        assertCannotWrite();
        cluster.advance(SECOND);
      }
      onAnotherThread(this::assertCanWrite);
    }
    assertThat(bob.map("m").get("k").join().value()).isEqualTo("bob");
    assertCanWrite();
  }

  @Test
  void anotherLockDoesNotHideTheLoss() throws InterruptedException {
    try (Grant _ = ann.lock("a").acquire()) {
      cluster.loseSession(ann);
      try (Grant _ = ann.lock("b").acquire()) {
        assertCannotWrite();
      }
      assertCannotWrite();
    }
  }

  @Test
  void sameLockReplacesALostGrant() throws InterruptedException {
    ann.lock("a").acquire();
    cluster.loseSession(ann);
    assertCannotWrite();
    try (Grant _ = ann.lock("a").acquire()) {
      assertCanWrite();
    }
    assertCanWrite();
  }

  @Test
  void grantThatWasHandedOnEndsWithItsClose() throws InterruptedException {
    Grant grant = ann.lock("a").acquire();
    cluster.loseSession(ann);
    assertCannotWrite();
    onAnotherThread(grant::closeInBackground);
    assertCanWrite();
  }

  @Test
  void closeOnAnotherThreadDuringAWriteIsNoLoss() throws InterruptedException {
    FaultyAccess access = new FaultyAccess(ann.sender().access());
    Coordination process = new Coordination(access, Duration.ofMinutes(1));
    Grant first = process.lock("a").acquire();
    Grant second = process.lock("b").acquire();
    access.duringSessionCheck =
        () -> {
          access.duringSessionCheck = () -> {};
          second.closeInBackground(); // while the write checks the first grant
        };
    assertThat(process.counter("c").add(1)).isCompletedWithValue(1L);
    assertThat(first.isValid()).isTrue();
    assertThat(second.isValid()).isFalse();
  }

  @Test
  void grantsThatAreLeftOpenRefuseWritesForTenSeconds() throws InterruptedException {
    for (int round = 0; round < 2; round++) {
      for (int i = 0; i < 1_000; i++) {
        ann.lock(round + "/" + i).acquire();
      }
      cluster.loseSession(ann);
      assertCannotWrite();
      cluster.advance(SECOND.multipliedBy(10));
      assertCanWrite();
    }
  }

  @Test
  void oldestAndNewestOfManyLocksRefuseWrites() throws InterruptedException {
    for (int last : new int[] {0, 999}) {
      List<Grant> grants = new ArrayList<>();
      for (int i = 0; i < 1_000; i++) {
        grants.add(ann.lock("lock " + i).acquire());
      }
      try (Grant _ = grants.remove(last)) {
        grants.forEach(Grant::close);
        cluster.loseSession(ann);
        assertCannotWrite();
      }
    }
  }

  @Test
  void seriesOfGrantsThatAreLeftToTheirLimitsRefusesOnlyOnce() throws InterruptedException {
    int refused = 0;
    for (int i = 0; i < 100; i++) {
      ann.lock("order " + i).acquire().setTimeLimit(SECOND);
      cluster.advance(SECOND);
      refused += ann.counter("c").add(1).isCompletedExceptionally() ? 1 : 0;
    }
    assertThat(refused).isEqualTo(10);
    try (Grant _ = ann.lock("a").acquire()) {
      cluster.loseSession(ann);
      assertCannotWrite();
    }
  }

  @Test
  void slowSeriesOfGrantsThatAreLeftToTheirLimitsRefusesOnlyOnce() throws InterruptedException {
    int refused = 0;
    for (int i = 0; i < 10; i++) {
      ann.lock("order " + i).acquire().setTimeLimit(SECOND);
      refused += ann.counter("c").add(1).isCompletedExceptionally() ? 1 : 0;
      cluster.advance(Duration.ofMinutes(5));
    }
    assertThat(refused).isOne();
  }

  @Test
  void grantThatWasOnceLeftToItsLimitExemptsNoLaterOne() throws InterruptedException {
    ann.lock("once").acquire().setTimeLimit(SECOND);
    cluster.advance(SECOND);
    assertCannotWrite();
    cluster.advance(Duration.ofSeconds(10));
    assertCanWrite();
    cluster.advance(Duration.ofMinutes(1));
    try (Grant grant = ann.lock("a").acquire()) {
      grant.setTimeLimit(SECOND);
      cluster.advance(SECOND);
      assertCannotWrite();
    }
  }

  @Test
  void eachRunOfAJobIsRefusedAfterItsTimeLimit() throws InterruptedException {
    for (int run = 0; run < 2; run++) {
      try (Grant grant = ann.lock("a").acquire()) {
        grant.setTimeLimit(SECOND);
        cluster.advance(SECOND);
        assertCannotWrite();
        cluster.advance(Duration.ofMinutes(1));
        assertCanWrite(); // as if the grant had been left open
      }
    }
  }
}
