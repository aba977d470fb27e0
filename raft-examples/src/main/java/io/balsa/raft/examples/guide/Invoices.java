package io.balsa.raft.examples.guide;

import io.balsa.raft.RaftNode;
import io.balsa.raft.coordination.Coordination;
import io.balsa.raft.coordination.CoordinationState;
import io.balsa.raft.coordination.Grant;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.transport.netty.NettyTransport;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

// docs/guides/coordination.md begins
/** Sends reports on one process, and prints invoices on one process at a time. */
class Invoices {
  public static void main(String[] args) throws Exception {
    try (RaftNode<CoordinationState> node =
            RaftNode.builder("n" + args[0], new CoordinationState())
                .members("n1=localhost:7001", "n2=localhost:7002", "n3=localhost:7003")
                .storage(FileStorage.open(Path.of("data/n" + args[0])))
                .transport(NettyTransport.insecure("localhost:700" + args[0]))
                .start();
        Coordination coordination = Coordination.of(node)) {
      coordination.election("reports").whenElected(Invoices::sendReports);
      while (true) {
        try (Grant grant = coordination.lock("printer").acquire()) {
          System.out.println("printing an invoice with token " + grant.token());
          TimeUnit.SECONDS.sleep(1);
        }
      }
    }
  }

  /** Runs on one process until this process ends, or cannot reach the others. */
  private static void sendReports(Grant grant) throws InterruptedException {
    while (true) {
      System.out.println("sending a report with token " + grant.token());
      TimeUnit.SECONDS.sleep(10); // interrupted when this process loses the election
    }
  }
}
// docs/guides/coordination.md ends
