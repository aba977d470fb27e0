package io.balsa.raft.testkit.disk;

import java.io.IOException;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("slow")
class HostCrashTest {
  static LongStream seeds() {
    long given = Long.getLong("balsa.seed", 0);
    int count = Boolean.getBoolean("balsa.exhaustive") ? 2000 : 40;
    return given != 0 ? LongStream.of(given) : LongStream.rangeClosed(1, count);
  }

  @ParameterizedTest(name = "-Dbalsa.seed={0}")
  @MethodSource("seeds")
  void eachGroupOfAHostFindsItsData(long seed) throws IOException {
    HostCrashes.run(seed);
  }
}
