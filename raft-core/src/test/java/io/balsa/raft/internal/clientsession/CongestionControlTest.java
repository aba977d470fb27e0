package io.balsa.raft.internal.clientsession;

import static io.balsa.raft.internal.clientsession.ClusterModel.DEFAULT_TIMEOUT;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Session;
import io.balsa.raft.internal.clientsession.ClusterModel.Call;
import io.balsa.raft.internal.clientsession.ClusterModel.Outage;
import io.balsa.raft.internal.clientsession.ClusterModel.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A cluster with spare capacity refuses nothing, and an overloaded one refuses only the excess.
 * Sessions have three timeouts to adapt. All times are seconds.
 */
class CongestionControlTest {
  private static Map<Outcome, Long> outcomes(List<Call> calls, double since) {
    return calls.stream()
        .filter(call -> call.calledAt() >= since)
        .collect(groupingBy(Call::outcome, counting()));
  }

  private static void assertAdapts(ClusterModel cluster, List<Call> calls, double timeout) {
    double adaptedAt = cluster.now() + 3 * timeout;
    cluster.run(6 * timeout);
    assertThat(outcomes(calls, adaptedAt)).containsOnlyKeys(Outcome.OK);
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({
    "2, 0.001, 20", "2, 0.05, 500", "2, 0.5, 5", "2, 0.5, 500",
    "10, 0.001, 2", "10, 0.3, 500", "10, 2.5, 5", "10, 2.5, 500"
  })
  void halfOfTheCapacitySucceeds(double timeout, double roundTrip, int perRoundTrip) {
    double rate = perRoundTrip / roundTrip;
    ClusterModel cluster = new ClusterModel(0.5 / rate);
    cluster.roundTrip = roundTrip;
    assertAdapts(cluster, cluster.startServices(1, rate, timeout), timeout);
  }

  static List<Arguments> changes() {
    List<Arguments> changes = new ArrayList<>();
    for (double timeout : List.of(2.0, 10.0)) {
      for (Outage outage : Outage.values()) {
        for (int perRoundTrip : List.of(30, 500)) {
          for (double shorter : List.of(0.001, timeout / 100, 0.115 * timeout)) {
            changes.add(Arguments.of(timeout, shorter, timeout / 4, perRoundTrip, outage));
            changes.add(Arguments.of(timeout, timeout / 4, shorter, perRoundTrip, outage));
          }
        }
      }
    }
    return changes;
  }

  @ParameterizedTest
  @EnumSource
  void leaderInAnotherRegionIsNoOverload(Outage between) {
    anotherRoundTripIsNoOverload(2, 0.001, 0.3, 30, between);
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("changes")
  void anotherRoundTripIsNoOverload(
      double timeout, double before, double after, int perRoundTrip, Outage between) {
    double rate = perRoundTrip / Math.max(before, after);
    ClusterModel cluster = new ClusterModel(0.5 / rate);
    cluster.roundTrip = before;
    List<Call> calls = cluster.startServices(1, rate, timeout);
    cluster.run(2 * timeout);
    cluster.outage = between;
    cluster.run(2 * timeout);
    cluster.outage = Outage.NONE;
    cluster.roundTrip = after;
    assertAdapts(cluster, calls, timeout);
  }

  @ParameterizedTest
  @CsvSource({"2, 0.2, 100", "2, 0.25, 1000", "10, 0.6, 400", "10, 1.25, 200"})
  void slowerDiskIsNoOverload(double timeout, double fsyncTime, double rate) {
    ClusterModel cluster = new ClusterModel(0.5 / rate);
    List<Call> calls = cluster.startServices(1, rate, timeout);
    cluster.run(timeout);
    cluster.fsyncTime = fsyncTime;
    assertAdapts(cluster, calls, timeout);
  }

  @Test
  void pausesAreNoOverload() {
    ClusterModel cluster = new ClusterModel(0.0001);
    cluster.roundTrip = 0.2;
    List<Call> calls = cluster.startServices(1, 1500, DEFAULT_TIMEOUT);
    for (int i = 0; i < 30; i++) {
      cluster.run(2);
      cluster.pause(0.7);
    }
    assertThat(outcomes(calls, 0)).containsOnlyKeys(Outcome.OK);
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({
    "1, 0.002, 10",
    "1, 0.002, 600",
    "1, 0.01, 10",
    "1, 0.01, 600",
    "3, 0.002, 600",
    "3, 0.01, 600"
  })
  void smallServiceLosesNothingBesideImports(int imports, double commandTime, double timeout) {
    for (double headStart : List.of(10.0, 0.0, -2.0, -20.0)) {
      ClusterModel cluster = new ClusterModel(commandTime);
      Session lock = cluster.holdLock();
      for (int i = 0; i < imports; i++) {
        cluster.at(Math.max(0, headStart), () -> cluster.startImport(timeout));
      }
      cluster.run(Math.max(0, -headStart));
      List<Call> writes = cluster.startServices(1, 0.1 / commandTime, DEFAULT_TIMEOUT);
      cluster.run(60);
      assertThat(outcomes(writes, 0)).as("head start %s", headStart).containsOnlyKeys(Outcome.OK);
      assertThat(cluster.longestWait).as("a read of a client has 2 s").isLessThan(2);
      assertThat(lock.isOpen()).isTrue();
      assertThat(cluster.endedSessions).isZero();
    }
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"1, 0.001", "10, 0.001", "50, 0.001", "1, 0.1", "10, 0.1", "50, 0.1"})
  void onlyTheExcessOfTwiceTheCapacityIsRefused(int sessions, double roundTrip) {
    int capacity = 500;
    ClusterModel cluster = new ClusterModel(1.0 / capacity);
    cluster.roundTrip = roundTrip;
    Session lock = cluster.holdLock();
    List<Call> calls = cluster.startServices(sessions, 2 * capacity, DEFAULT_TIMEOUT);
    cluster.run(60);
    assertThat(outcomes(calls, 0)).containsOnlyKeys(Outcome.OK, Outcome.OVERLOAD);
    assertThat(successRate(calls, 30, 60)).isGreaterThan(0.8 * capacity);
    assertThat(lock.isOpen()).isTrue();
    assertThat(cluster.endedSessions).isZero();
  }

  /** One command of each session already takes 2 s, so some commands time out. */
  @Test
  void twoHundredSessionsMakeProgressFromTheStart() {
    int capacity = 100;
    ClusterModel cluster = new ClusterModel(1.0 / capacity);
    List<Call> calls = cluster.startServices(200, 2 * capacity, DEFAULT_TIMEOUT);
    cluster.run(100);
    for (int from = 0; from < 100; from += 10) {
      assertThat(successRate(calls, from, from + 10)).isGreaterThan(0.4 * capacity);
    }
    assertThat(successRate(calls, 0, 100)).isGreaterThan(0.8 * capacity);
    assertThat(cluster.endedSessions).isZero();
  }

  private static double successRate(List<Call> calls, double from, double to) {
    long successes =
        calls.stream()
            .filter(call -> call.outcome() == Outcome.OK)
            .filter(call -> call.endedAt() >= from && call.endedAt() < to)
            .count();
    return successes / (to - from);
  }
}
