package io.balsa.raft.examples.guide;

import io.balsa.raft.NotExecutedException;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.SessionLostException;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.examples.counter.Counter;
// docs/guides/client.md begins
import java.math.BigInteger;
import java.util.concurrent.CompletionException;

/** Increments the {@link Counter} from a process that runs no node. */
class CounterFromOutside {
  public static void main(String[] args) throws Exception {
    try (RaftClient client =
        RaftClient.builder("localhost:7001", "localhost:7002", "localhost:7003")
            .insecure() // or .tls(...)
            .open()) {
      System.out.println(client.clusterStatus().join());
      System.out.println("after adding 5: " + add(client, 5));
    }
  }

  static BigInteger add(RaftClient client, long number) {
    try {
      byte[] sum = client.propose(BigInteger.valueOf(number).toByteArray()).join();
      return new BigInteger(sum); // executed, exactly once
    } catch (CompletionException e) {
      if (e.getCause() instanceof NotExecutedException) {
        throw new IllegalStateException("the addition was not executed; try again later", e);
      } else if (e.getCause() instanceof OutcomeUnknownException) {
        throw new IllegalStateException("the addition may have been executed: check the value", e);
      } else if (e.getCause() instanceof SessionLostException) {
        throw new IllegalStateException(
            "the session expired, and the addition may have been executed: check the value", e);
      }
      throw e;
    }
  }
}
// docs/guides/client.md ends
