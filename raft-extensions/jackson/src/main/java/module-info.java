/** Keeps the state of a state machine in tables, and converts its records to JSON. */
module io.balsa.raft.jackson {
  requires transitive io.balsa.raft.core;
  requires org.pcollections;
  requires tools.jackson.databind;
  requires static org.jspecify;

  exports io.balsa.raft.jackson;
  exports io.balsa.raft.table;
}
