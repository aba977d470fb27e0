package io.balsa.raft.examples.guide;

import io.balsa.raft.LeaderTask;
import io.balsa.raft.RaftNode;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;

// docs/guides/listeners.md begins
/** Cancels expired orders in a database, once a minute, on the leader only. */
class ExpiredOrders {
  private final DataSource database;

  ExpiredOrders(RaftNode<?> node, DataSource database) {
    this.database = database;
    node.addListener(new LeaderTask(this::run));
  }

  private void run(long term) throws InterruptedException {
    while (true) {
      try (Connection connection = database.getConnection()) {
        cancelOrders(connection, term);
      } catch (SQLException e) {
        System.err.println("trying again in a minute: " + e);
      }
      TimeUnit.MINUTES.sleep(1); // interrupted when this node no longer leads
    }
  }

  /** The first statement refuses an old leader, and locks the row until the commit. */
  private static void cancelOrders(Connection connection, long term) throws SQLException {
    connection.setAutoCommit(false);
    try (PreparedStatement fence =
            connection.prepareStatement("UPDATE fence SET term = ? WHERE term <= ?");
        PreparedStatement cancel =
            connection.prepareStatement("DELETE FROM orders WHERE expiry < CURRENT_TIMESTAMP")) {
      fence.setLong(1, term);
      fence.setLong(2, term);
      if (fence.executeUpdate() == 1) {
        cancel.executeUpdate();
      }
      connection.commit();
    }
  }
}
// docs/guides/listeners.md ends
