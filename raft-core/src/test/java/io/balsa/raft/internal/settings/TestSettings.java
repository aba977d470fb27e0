package io.balsa.raft.internal.settings;

import io.balsa.raft.StateMachine;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.environment.Limits;
import io.balsa.raft.internal.environment.Runner;
import io.balsa.raft.internal.fakes.IdleRunner;
import io.balsa.raft.internal.monitor.DiskMonitor;
import io.balsa.raft.internal.monitor.EventRecorder;
import io.balsa.raft.internal.monitor.Measurements;
import io.balsa.raft.internal.store.NodeStorage;
import io.balsa.raft.internal.support.Deadlines;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.NodeId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** Settings of the node "n1", for tests of a part of it. */
public final class TestSettings {
  public static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

  private TestSettings() {}

  public static EventRecorder events() {
    return new EventRecorder("default/n1", () -> Instant.EPOCH, text -> true);
  }

  public static Measurements measurements() {
    return new Measurements(events(), Duration.ofSeconds(1), System::nanoTime);
  }

  public static DiskMonitor disk(LongSupplier nanoTime) {
    NodeSettings settings = of(nanoTime);
    return new DiskMonitor(
        events(), settings.electionTimeout(), settings.tickNanos(), nanoTime, () -> {});
  }

  public static Deadlines clock(LongSupplier nanoTime) {
    return new Deadlines(nanoTime, REQUEST_TIMEOUT);
  }

  public static NodeSettings of(Configuration members) {
    return of(members, null, null, Limits.forHeap(1 << 30));
  }

  public static NodeSettings of(StateMachine stateMachine, Limits limits) {
    return of(null, stateMachine, null, limits);
  }

  public static NodeSettings of(StateMachine stateMachine, Limits limits, RandomGenerator random) {
    return of(
        null,
        stateMachine,
        null,
        new TestEnvironment(limits, IdleRunner::new, System::nanoTime, random));
  }

  public static NodeSettings of(NodeStorage storage) {
    return of(null, null, storage, Environment.system().limits());
  }

  static NodeSettings of(Supplier<Runner> runners) {
    return of(
        null, null, null, new TestEnvironment(Limits.forHeap(1 << 30), runners, System::nanoTime));
  }

  static NodeSettings withExecutor(NodeSettings other, Executor executor) {
    return new NodeSettings(
        other.id(),
        other.group(),
        other.members(),
        other.permission(),
        other.address(),
        other.electionTimeout(),
        other.requestTimeout(),
        other.snapshotThresholdBytes(),
        other.retainedBytes(),
        other.stateMachine(),
        other.application(),
        other.initialDigest(),
        other.modules(),
        other.version(),
        other.skipped(),
        other.storage(),
        other.endpoint(),
        other.tuning(),
        executor,
        other.environment());
  }

  public static NodeSettings of(LongSupplier nanoTime) {
    return of(
        null, null, null, new TestEnvironment(Limits.forHeap(1 << 30), IdleRunner::new, nanoTime));
  }

  private static NodeSettings of(
      Configuration members, StateMachine stateMachine, NodeStorage storage, Limits limits) {
    return of(
        members,
        stateMachine,
        storage,
        new TestEnvironment(limits, IdleRunner::new, System::nanoTime));
  }

  private static NodeSettings of(
      Configuration members,
      StateMachine stateMachine,
      NodeStorage storage,
      Environment environment) {
    return new NodeSettings(
        new NodeId("n1"),
        "default",
        members,
        BootstrapPermission.VALID,
        "n1:1",
        Duration.ofSeconds(1),
        REQUEST_TIMEOUT,
        environment.limits().snapshotThresholdBytes(),
        null,
        stateMachine,
        stateMachine,
        0,
        List.of(),
        1,
        SkipOption.parse("", "default"),
        storage,
        null,
        Tuning.ofNode(Limits.forHeap(1 << 30)),
        null,
        environment);
  }

  private record TestEnvironment(
      Limits limits, Supplier<Runner> runners, LongSupplier clock, RandomGenerator random)
      implements Environment {
    TestEnvironment(Limits limits, Supplier<Runner> runners, LongSupplier clock) {
      this(limits, runners, clock, Environment.system().random());
    }

    @Override
    public Runner runner(String name, long periodNanos) {
      return runners.get();
    }

    @Override
    public long nanoTime() {
      return clock.getAsLong();
    }
  }
}
