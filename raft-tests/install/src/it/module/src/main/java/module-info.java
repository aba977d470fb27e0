module com.example.ledger {
  requires io.balsa.raft.jackson;
  requires io.balsa.raft.storage;
  requires io.balsa.raft.transport.netty;
  requires static org.jspecify;

  opens com.example.ledger to
      io.balsa.raft.jackson;
}
