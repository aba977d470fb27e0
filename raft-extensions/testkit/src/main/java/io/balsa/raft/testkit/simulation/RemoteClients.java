package io.balsa.raft.testkit.simulation;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Clients in processes that run no node. */
interface RemoteClients {
  /** Creates the clients of a cluster. */
  interface Opener {
    @Nullable RemoteClients open(SimulatedCluster<?> cluster);
  }

  /** For workloads without such clients. */
  Opener NONE = cluster -> null;

  /** Sends a request of the workload from any of the clients. */
  CompletableFuture<?> execute(Object input);

  /** Closes the clients, which ends all their requests. */
  void close();
}
