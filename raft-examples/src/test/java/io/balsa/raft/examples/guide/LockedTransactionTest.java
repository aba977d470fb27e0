package io.balsa.raft.examples.guide;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.coordination.ClusterLock;
import io.balsa.raft.coordination.Coordination;
import io.balsa.raft.coordination.Grant;
import io.balsa.raft.coordination.LocalCoordination;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LockedTransactionTest {
  private final LocalCoordination cluster = new LocalCoordination();
  private final Coordination coordination = cluster.connect();
  private final List<String> calls = new ArrayList<>();

  @Test
  void commitsBeforeAnotherProcessGetsTheLock() throws Exception {
    Connection connection = recordingConnection(cluster.connect());

    // docs/guides/coordination.md begins
    ClusterLock stock = coordination.lock("stock");
    stock.run(grant -> {
      connection.setAutoCommit(false); // first the lock, then the transaction
      reserve(connection, grant.token());
      connection.commit();
    });
    // docs/guides/coordination.md ends

    connection.close();
    assertThat(calls)
        .containsExactly(
            "setAutoCommit locked", "clearWarnings locked", "commit locked", "close free");
  }

  private static void reserve(Connection connection, long token) throws SQLException {
    assertThat(token).isPositive();
    connection.clearWarnings(); // stands for the statements
  }

  /** Records each call, and whether another process could get the lock during it. */
  private Connection recordingConnection(Coordination other) {
    return (Connection)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {Connection.class},
            (_, method, _) -> {
              try (Grant grant = other.lock("stock").tryAcquire()) {
                calls.add(method.getName() + (grant == null ? " locked" : " free"));
              }
              return null;
            });
  }
}
