package io.balsa.raft.tests.builds;

import io.balsa.raft.coordination.ClusterLock;
import io.balsa.raft.coordination.ClusterMap;
import io.balsa.raft.coordination.Coordination;
import io.balsa.raft.coordination.Grant;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Writes to a map under a lock for which all processes compete. Two files are witnesses outside the
 * cluster: one exists while a process holds the lock, and one has the latest fencing token.
 */
final class LockWorkload extends Workload {
  private final ClusterLock lock;
  private final ClusterMap map;
  private final Path holderFile;
  private final Path tokenFile;

  LockWorkload(String process, Coordination coordination, Path directory) {
    super(process);
    lock = coordination.lock("shared");
    map = coordination.map("locked");
    holderFile = directory.resolve("lock-holder");
    tokenFile = directory.resolve("lock-token");
  }

  @Override
  void run(long round) throws IOException, InterruptedException {
    try (Grant grant = lock.acquire()) {
      check(holderFile.toFile().createNewFile(), "another process holds the lock, too");
      long previous = Files.exists(tokenFile) ? Long.parseLong(Files.readString(tokenFile)) : 0;
      check(grant.token() > previous, "token " + grant.token() + " follows " + previous);
      expect("the token in the map", previous, numberAt(map, "token"));
      expect("a second grant", null, lock.tryAcquire(Duration.ofMillis(1)));

      String token = Long.toString(grant.token());
      map.update().put("token", token).put(process, Long.toString(round)).execute().join();
      Files.writeString(tokenFile, token);
      grant.check();
      Files.delete(holderFile);
    }
  }

  @Override
  public long storedRounds() {
    return numberAt(map, process);
  }
}
