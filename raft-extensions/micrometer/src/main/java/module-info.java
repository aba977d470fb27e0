/** The metrics of nodes and hosts for Micrometer. */
@SuppressWarnings("requires-transitive-automatic") // Micrometer has no module descriptor
module io.balsa.raft.micrometer {
  requires transitive io.balsa.raft.core;
  requires transitive micrometer.core;
  requires static org.jspecify;

  exports io.balsa.raft.micrometer;
}
