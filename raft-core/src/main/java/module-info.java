/** The Raft algorithm, the runtime around it and the public API. */
@SuppressWarnings("module") // the modules of the qualified exports are compiled later
module io.balsa.raft.core {
  requires transitive org.slf4j;
  requires static jdk.jfr;
  requires static org.jspecify;

  exports io.balsa.raft;
  exports io.balsa.raft.core;
  exports io.balsa.raft.core.log;
  exports io.balsa.raft.model;
  exports io.balsa.raft.spi;
  exports io.balsa.raft.status;
  exports io.balsa.raft.internal.environment to
      io.balsa.raft.coordination,
      io.balsa.raft.storage,
      io.balsa.raft.testkit,
      io.balsa.raft.transport.netty;
  exports io.balsa.raft.internal.protocol to
      io.balsa.raft.storage,
      io.balsa.raft.testkit,
      io.balsa.raft.transport.netty;
  exports io.balsa.raft.internal.clientsession to
      io.balsa.raft.transport.netty;
  exports io.balsa.raft.internal.store to
      io.balsa.raft.storage,
      io.balsa.raft.testkit;
  exports io.balsa.raft.internal.support to
      io.balsa.raft.coordination,
      io.balsa.raft.jackson,
      io.balsa.raft.micrometer,
      io.balsa.raft.spring,
      io.balsa.raft.storage,
      io.balsa.raft.testkit,
      io.balsa.raft.transport.netty;
  exports io.balsa.raft.internal.value to
      io.balsa.raft.coordination,
      io.balsa.raft.testkit,
      io.balsa.raft.transport.netty;

  opens io.balsa.raft.internal.value; // for JSON libraries
}
