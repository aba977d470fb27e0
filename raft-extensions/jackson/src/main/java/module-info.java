/** Converts records to JSON, for the commands, results and snapshots of a state machine. */
module io.balsa.raft.jackson {
  requires transitive io.balsa.raft.core;
  requires tools.jackson.databind;
  requires static com.fasterxml.jackson.databind;
  requires static com.fasterxml.jackson.datatype.jdk8;
  requires static com.fasterxml.jackson.datatype.jsr310;
  requires static org.jspecify;

  exports io.balsa.raft.jackson;
}
