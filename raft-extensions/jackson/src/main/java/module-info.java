/** Converts records to JSON, for the commands, results and snapshots of a state machine. */
module io.balsa.raft.jackson {
  requires transitive io.balsa.raft.core;
  requires tools.jackson.databind;
  requires static org.jspecify;

  exports io.balsa.raft.jackson;
}
