package com.example.ledger;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.example.ledger.Ledger.Book;
import com.example.ledger.Ledger.Booking;
import com.example.ledger.Ledger.Key;
import io.balsa.raft.RaftNode;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.table.Table;
import io.balsa.raft.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs a table in a named module, which opens its package only as the documentation demands. */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LedgerTest {
  @TempDir private Path directory;

  @Test
  void runsOnTheModulePath() {
    assertEquals("com.example.ledger", Ledger.class.getModule().getName());
    assertEquals("io.balsa.raft.jackson", Table.class.getModule().getName());
  }

  @Test
  void recordsSurviveARestart() throws IOException {
    Book ann = new Book(new Key("ann", 1), new Booking(250, List.of("rent")));
    Book bob = new Book(new Key("bob", 1), new Booking(-250, List.of()));
    NettyTransport transport = NettyTransport.insecure("127.0.0.1:0");
    String address = transport.address();
    try (RaftNode<Ledger> node = start(transport)) {
      assertEquals(1, Ledger.CODEC.send(ann, node::propose).join());
      assertEquals(2, Ledger.CODEC.send(bob, node::propose).join());
      node.snapshot().join();
    }
    try (RaftNode<Ledger> node = start(NettyTransport.insecure(address))) {
      assertEquals(
          Map.of(ann.key(), ann.booking()),
          node.read(ledger -> ledger.bookings.withPrefix("ann")).join());
    }
  }

  private RaftNode<Ledger> start(NettyTransport transport) throws IOException {
    return RaftNode.builder("n1", new Ledger())
        .members("n1=" + transport.address())
        .storage(FileStorage.open(directory))
        .transport(transport)
        .requestTimeout(Duration.ofMinutes(2))
        .start();
  }
}
