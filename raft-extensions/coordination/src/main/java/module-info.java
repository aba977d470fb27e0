/** Locks, semaphores, elections, maps and counters for the processes of a service. */
module io.balsa.raft.coordination {
  requires transitive io.balsa.raft.core;
  requires transitive io.balsa.raft.transport.netty;
  requires static org.jspecify;

  exports io.balsa.raft.coordination;
}
