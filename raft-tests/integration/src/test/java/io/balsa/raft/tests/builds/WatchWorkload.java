package io.balsa.raft.tests.builds;

import io.balsa.raft.coordination.ClusterMap;
import io.balsa.raft.coordination.Coordination;
import io.balsa.raft.coordination.Lifetime;
import io.balsa.raft.coordination.MapEntry;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** Writes two entries at once, and watches until only the one with the long lifetime is left. */
final class WatchWorkload extends Workload {
  private static final Lifetime SHORT = Lifetime.of(Duration.ofMillis(100));
  private static final Lifetime LONG = Lifetime.of(Duration.ofDays(1));

  private final ClusterMap map;
  private final BlockingQueue<Map<String, MapEntry>> changes = new LinkedBlockingQueue<>();
  private final Map<String, MapEntry> watched = new HashMap<>();

  WatchWorkload(String process, Coordination coordination) {
    super(process);
    map = coordination.map("watched by " + process);
  }

  @Override
  void run(long round) throws InterruptedException {
    if (round == 1) {
      map.watch(changes::add); // ends with the Coordination
    }
    String value = Long.toString(round);
    Long version =
        map.update().put("short", value, SHORT).put("long", value, LONG).execute().join();
    MapEntry written = new MapEntry(value, version);
    while (!written.equals(watched.get("long")) || watched.get("short") != null) {
      watched.putAll(changes.take());
    }
    expect("the map", Map.of("long", written), map.entries().join());
  }

  @Override
  public long storedRounds() {
    return numberAt(map, "long");
  }
}
