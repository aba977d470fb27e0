package io.balsa.raft.testkit.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.CorruptDataException;
import java.io.IOException;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Fails one force, at any point of writing, closing or recovering. The unforced data stays
 * readable. The storage is opened again and writes some segments, and then the power fails.
 */
@Tag("slow")
class FailedForceTest {
  private static final boolean EXHAUSTIVE = Boolean.getBoolean("balsa.exhaustive");
  private static final int SESSIONS = 6;

  /** The number of steps that fill some segments. */
  private static final int STEPS = 12;

  static LongStream seeds() {
    long given = Long.getLong("balsa.seed", 0);
    return given != 0 ? LongStream.of(given) : LongStream.rangeClosed(1, EXHAUSTIVE ? 300 : 2);
  }

  @ParameterizedTest(name = "-Dbalsa.seed={0}")
  @MethodSource("seeds")
  void st03_logSurvivesPowerCutAfterAnyFailedForce(long seed) throws IOException {
    long n = 1;
    while (new Run(seed, n).fails()) {
      n += EXHAUSTIVE ? 1 : 1 + n / 100; // the time of a run grows with n
    }
    assertThat(n).isGreaterThan(40);
  }

  /** Equal seeds give equal runs, except for the failing force. */
  private static final class Run {
    private final SplittableRandom random;
    private final SimulatedDisk disk;
    private final Workload workload;
    private final long failing;

    Run(long seed, long n) {
      failing = n;
      random = new SplittableRandom(seed);
      disk = new SimulatedDisk(new SplittableRandom(seed));
      // Some segments have one block, others have several.
      int most = seed % 2 == 0 ? 1600 : 16_000;
      workload = new Workload(disk, "data/n1", 600 + random.nextInt(most - 600), seed);
      disk.failForce(n);
    }

    /**
     * Returns whether the run reached the failing force. It can hit a preallocated segment, without
     * an error.
     */
    boolean fails() throws IOException {
      for (int i = 0; i < SESSIONS && disk.forces() < failing; i++) {
        session();
      }
      if (disk.forces() < failing) {
        return false;
      }
      disk.heal();
      workload.closeAfterFailure();
      workload.open();
      workload.run(STEPS);
      cutPower();
      for (int i = 0; i < 2; i++) {
        workload.open();
        workload.run(STEPS);
        workload.close();
      }
      return true;
    }

    private void session() throws IOException {
      try {
        workload.open();
        workload.run(STEPS);
        switch (random.nextInt(3)) {
          case 0 -> workload.close();
          case 1 -> killProcess();
          default -> cutPower();
        }
      } catch (IOException e) {
        assertThat(e).isNotInstanceOf(CorruptDataException.class);
      }
    }

    private void killProcess() {
      disk.killProcess();
      workload.closeAfterFailure();
    }

    private void cutPower() {
      disk.cutPower();
      workload.closeAfterFailure();
      disk.restorePower();
    }
  }
}
