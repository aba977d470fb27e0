package io.balsa.raft.spring;

import static java.util.Objects.requireNonNull;

import io.balsa.raft.client.RaftClient;
import io.balsa.raft.status.NodeStatus.Check;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * The status and the details of the health indicator {@code balsa}. Uses no type of the actuator,
 * which is optional.
 *
 * <p>Spring Boot ignores the status {@code DEGRADED} in the overall health, which load balancers
 * use. Only an application that adds the indicator to its readiness gets {@code OUT_OF_SERVICE}.
 */
final class ReplicaHealth {
  private static final String READINESS = "management.endpoint.health.group.readiness.include";
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(2);

  /** Below the default timeout of a Kubernetes probe, which is 1 s. */
  private static final long LONGEST_WAIT_MILLIS = 500;

  private final Supplier<Check> check;
  private final String failureStatus;

  ReplicaHealth(Supplier<Check> check, Environment environment) {
    Set<String> readiness =
        Binder.get(environment).bind(READINESS, Bindable.setOf(String.class)).orElse(Set.of());
    this.check = check;
    failureStatus =
        readiness.contains("balsa") || readiness.contains("*") ? "OUT_OF_SERVICE" : "DEGRADED";
  }

  /** The request outlives the wait, so that a slow connection is open for the next check. */
  static Check checkCluster(RaftClient client) {
    try {
      var request = client.withTimeout(REQUEST_TIMEOUT).clusterStatus();
      return request.get(LONGEST_WAIT_MILLIS, TimeUnit.MILLISECONDS).leader() == null
          ? new Check(false, "the cluster has no leader")
          : new Check(true, "the cluster has a leader");
    } catch (TimeoutException e) {
      return new Check(false, "no node responded within " + LONGEST_WAIT_MILLIS + " ms");
    } catch (ExecutionException e) {
      return new Check(false, String.valueOf(requireNonNull(e.getCause()).getMessage()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return new Check(false, "the health check was interrupted");
    }
  }

  Check check() {
    return check.get();
  }

  String statusOf(Check result) {
    return result.ok() ? "UP" : failureStatus;
  }
}
