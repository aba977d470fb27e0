package io.balsa.raft.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.Session;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

/** A process has no memory for some steps in a row. The tests try each position of these steps. */
class LackOfMemoryTest {
  private static final Set<String> WITHOUT_ALLOCATION = Set.of("id", "isOpen", "nanoTime");

  private LocalCoordination cluster;
  private int firstError;
  private int errors;
  private int steps;

  private void step() {
    if (++steps >= firstError && steps < firstError + errors) {
      throw new OutOfMemoryError("on purpose");
    }
  }

  private void withErrorsAtEachStep(Runnable scenario) {
    for (errors = 1; errors <= 3; errors++) {
      firstError = 0;
      do {
        firstError++;
        steps = 0;
        cluster = new LocalCoordination();
        scenario.run();
      } while (steps >= firstError);
      assertThat(firstError).as("steps of the scenario").isGreaterThan(5);
    }
  }

  private Coordination connectWithErrors() {
    ClusterAccess access = cluster.connect().sender().access();
    return new Coordination(withErrors(ClusterAccess.class, access), Duration.ofMinutes(1));
  }

  private <T> T withErrors(Class<T> type, T target) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> {
              if (!WITHOUT_ALLOCATION.contains(method.getName())) {
                step();
              }
              Object result = method.invoke(target, arguments);
              boolean isTimer = method.getName().equals("schedule");
              return result instanceof CompletableFuture<?> future && !isTimer
                  ? withErrors(future)
                  : result;
            }));
  }

  /** The request is already sent when the attempt to attach a callback fails. */
  private CompletableFuture<Object> withErrors(CompletableFuture<?> future) {
    CompletableFuture<Object> result =
        new CompletableFuture<>() {
          @Override
          public <U> CompletableFuture<U> newIncompleteFuture() {
            step();
            return new CompletableFuture<>();
          }
        };
    future.whenComplete(
        (value, failure) -> {
          if (failure != null) {
            result.completeExceptionally(failure);
          } else {
            result.complete(value instanceof Session s ? withErrors(Session.class, s) : value);
          }
        });
    return result;
  }

  private void passTime() {
    cluster.advance(Duration.ofSeconds(10));
  }

  private String position() {
    return errors + " errors from step " + firstError;
  }

  @Test
  void requestForALockEndsAndLeavesNoClaim() {
    withErrorsAtEachStep(
        () -> {
          ClusterLock other = cluster.connect().lock("l");
          Grant first = other.acquireAsync().join();
          Coordination process = connectWithErrors();
          CompletableFuture<Grant> request = process.lock("l").acquireAsync();
          passTime();
          first.close();
          passTime();
          assertThat(request).as(position()).isDone();
          request.thenAccept(Grant::close);
          passTime();
          assertThat(other.tryAcquireAsync().join()).as(position()).isNotNull();
          assertThat(process.lockStatistics().waiting()).as(position()).isZero();
        });
  }

  @Test
  void callerWithoutMemoryForItsWaitLeavesNoGrant() {
    cluster = new LocalCoordination();
    Grant grant = cluster.connect().lock("l").acquireAsync().join();
    CompletableFuture<Grant> request =
        new CompletableFuture<>() {
          @Override
          public boolean isDone() {
            complete(grant);
            throw new OutOfMemoryError("on purpose");
          }
        };
    assertThatThrownBy(() -> ClusterLock.awaitUninterruptibly(request, Duration.ofSeconds(1)))
        .isInstanceOf(OutOfMemoryError.class);
    assertThat(cluster.connect().lock("l").tryAcquireAsync().join()).isNotNull();
  }

  @Test
  void watchReportsAllChanges() {
    withErrorsAtEachStep(
        () -> {
          ClusterMap map = cluster.connect().map("m");
          map.put("a", "1").join();
          Map<String, String> copy = new ConcurrentHashMap<>();
          connectWithErrors()
              .map("m")
              .watch(
                  (key, entry) -> {
                    step();
                    copy.compute(key, (k, before) -> entry == null ? null : entry.value());
                    step();
                  });
          passTime();
          map.put("b", "2").join();
          map.put("c", "3").join();
          map.remove("a").join();
          map.remove("c").join();
          passTime();
          assertThat(copy).as(position()).isEqualTo(Map.of("b", "2"));
        });
  }
}
