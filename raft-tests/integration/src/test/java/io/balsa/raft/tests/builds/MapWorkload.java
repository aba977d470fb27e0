package io.balsa.raft.tests.builds;

import io.balsa.raft.coordination.ClusterMap;
import io.balsa.raft.coordination.Coordination;
import io.balsa.raft.coordination.Lifetime;
import io.balsa.raft.coordination.MapEntry;

/** Replaces an entry by its version, and keeps another entry for the lifetime of the process. */
final class MapWorkload extends Workload {
  private final ClusterMap map;
  private final ClusterMap processes;
  private long version;
  private MapEntry registration;

  MapWorkload(String process, Coordination coordination) {
    super(process);
    map = coordination.map("versions");
    processes = coordination.map("processes");
  }

  @Override
  void run(long round) {
    if (round == 1) {
      version = map.put(process, "0").join();
      registration = new MapEntry("up", processes.put(process, "up", Lifetime.ofProcess()).join());
    }
    String value = Long.toString(round);
    Long next = map.replace(process, value, version).join();
    check(next != null && next > version, "version " + next + " follows " + version);
    expect("a write with an old version", null, map.replace(process, "-1", version).join());
    expect("the entry", new MapEntry(value, next), map.get(process).join());
    expect("the entry of the process", registration, processes.entries().join().get(process));
    version = next;
  }

  @Override
  public long storedRounds() {
    return numberAt(map, process);
  }
}
