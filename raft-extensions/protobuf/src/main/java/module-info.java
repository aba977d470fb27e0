/** Uses Protocol Buffers messages as the commands and results of a state machine. */
@SuppressWarnings("requires-transitive-automatic") // protobuf-java has no module descriptor
module io.balsa.raft.protobuf {
  requires transitive io.balsa.raft.core;
  requires transitive com.google.protobuf;
  requires static org.jspecify;

  exports io.balsa.raft.protobuf;
}
