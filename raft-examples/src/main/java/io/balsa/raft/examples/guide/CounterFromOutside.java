package io.balsa.raft.examples.guide;

import io.balsa.raft.RaftException;
import io.balsa.raft.client.RaftClient;
import java.math.BigInteger;
import java.util.concurrent.CompletionException;

/** Increments the counter of the README from a process that runs no node. */
class CounterFromOutside {
  public static void main(String[] args) throws Exception {
    // docs/guides/client.md begins
    try (RaftClient client =
        RaftClient.builder("localhost:7001", "localhost:7002", "localhost:7003")
            .insecure() // or .tls(...)
            .open()) {
      byte[] sum = client.propose(BigInteger.valueOf(5).toByteArray()).join();
      System.out.println("after adding 5: " + new BigInteger(sum));
    } catch (CompletionException e) {
      if (e.getCause() instanceof RaftException failure && !failure.mayBeExecuted()) {
        System.out.println("nothing was added: " + failure.getMessage());
      } else {
        throw e; // the addition may have been executed
      }
    }
    // docs/guides/client.md ends
  }
}
