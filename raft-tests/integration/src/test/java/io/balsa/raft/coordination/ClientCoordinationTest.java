package io.balsa.raft.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CommandRejectedException;
import io.balsa.raft.Transport;
import io.balsa.raft.client.RaftAdmin;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.examples.demo.FreePorts;
import io.balsa.raft.testkit.internal.Await;
import io.balsa.raft.transport.netty.NettyTransport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two processes without nodes use the same cluster through clients. */
@Tag("slow")
class ClientCoordinationTest extends CoordinationTest {
  private final List<RaftClient> clients = new ArrayList<>();
  private String[] servers;

  @Override
  List<String> addresses() throws IOException {
    return FreePorts.find(3).stream().map(port -> "127.0.0.1:" + port).toList();
  }

  @Override
  Transport transport(String address) throws IOException {
    return NettyTransport.insecure(address);
  }

  @Override
  Coordination connect(int process, List<String> addresses) throws IOException {
    servers = addresses.toArray(String[]::new);
    clients.add(RaftClient.builder(servers).insecure().open());
    return Coordination.connect(clients.get(process), "n" + process);
  }

  /** A client has the permission to write, but only an administrator may revoke. */
  @Override
  void revoke(Coordination process, String name, long token) throws Exception {
    assertThatThrownBy(process.revoke(name, token)::join)
        .hasCauseInstanceOf(CommandRejectedException.class);
    try (RaftAdmin admin = RaftAdmin.connectInsecure(servers[2], "default")) {
      Coordination.revoke(admin, name, token).join();
    }
  }

  /** The callbacks need 200 seconds. Each is too short to count as blocked. */
  @Override
  Runnable delayCallbacks() {
    CompletableFuture<Void> end = new CompletableFuture<>();
    byte[] query = new CoordinationQuery.CountClaims("none", 0).encode();
    CompletableFuture<?>[] slow = new CompletableFuture<?>[2_000];
    Runnable callback = () -> end.copy().completeOnTimeout(null, 100, TimeUnit.MILLISECONDS).join();
    Arrays.setAll(slow, i -> clients.get(0).read(query).thenRun(callback));
    return () -> {
      assertThat(CompletableFuture.allOf(slow)).isNotDone();
      end.complete(null);
    };
  }

  /** The cluster refuses further queries without running them. */
  @Test
  void waitsForLockWhileTooManyOtherQueriesWait() throws Exception {
    byte[] never = new CoordinationQuery.AwaitChanges("none", MapChanges.Cursor.after(0)).encode();
    CompletableFuture<?>[] waiting = new CompletableFuture<?>[8_200];
    Arrays.setAll(waiting, i -> clients.get(0).readWhen("never", never));
    assertThatThrownBy(() -> CompletableFuture.anyOf(waiting).join())
        .hasMessageContaining("waiting queries");
    Coordination bob = Coordination.connect(clients.get(1));
    Grant first = bob.lock("a").acquire();
    CompletableFuture<Grant> next = Coordination.connect(clients.get(0)).lock("a").acquireAsync();
    awaitClaims("lock/a", 2);
    first.close();
    assertThat(next.get().isValid()).isTrue();
  }

  /** The task of the holder may still run. */
  @Test
  void lockOfAClosedClientDoesNotPassOnAtOnce() throws Exception {
    Coordination stopping = Coordination.connect(clients.get(0));
    Grant grant = stopping.lock("a").acquire();
    clients.get(0).close();
    stopping.close();
    assertThat(grant.isValid()).isFalse();
    assertThat(Coordination.connect(clients.get(1)).lock("a").tryAcquire()).isNull();
  }

  /** A program can use one client for many of them. */
  @Test
  void closedCoordinationLeavesNoSession() throws Exception {
    Coordination.connect(clients.get(0)).counter("c").add(1).join(); // in the client's session
    nodes.get(0).read(state -> true).join(); // a follower may not have applied that session yet
    int before = nodes.get(0).metrics().sessions();
    for (int i = 0; i < 3; i++) {
      try (Coordination coordination = Coordination.connect(clients.get(0))) {
        coordination.counter("c").add(1).join();
        coordination.lock("a").acquire().close();
      }
    }
    Await.until("the sessions have ended", () -> nodes.get(0).metrics().sessions() <= before);
  }

  @AfterEach
  void closeClients() {
    clients.forEach(RaftClient::close);
  }
}
