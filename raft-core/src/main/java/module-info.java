/** The Raft algorithm, the runtime around it and the public API. */
module io.balsa.raft.core {
  requires transitive org.slf4j;
  requires static jdk.jfr;
  requires static org.jspecify;

  exports io.balsa.raft;
  exports io.balsa.raft.core;
  exports io.balsa.raft.model;
  exports io.balsa.raft.spi;
}
