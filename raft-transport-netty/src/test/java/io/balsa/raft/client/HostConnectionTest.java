package io.balsa.raft.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.protocol.ClientRequest;
import io.balsa.raft.internal.protocol.ClientResponse;
import io.balsa.raft.internal.protocol.ProcessId;
import io.balsa.raft.internal.protocol.SessionKey;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.transport.netty.RawConnection;
import io.balsa.raft.transport.netty.codec.ClientMessage;
import io.balsa.raft.transport.netty.codec.Hello;
import io.balsa.raft.transport.netty.codec.ResponseParts;
import io.balsa.raft.transport.netty.codec.Welcome;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** The events of a real connection, with a simulated clock. */
class HostConnectionTest {
  private static final Duration LONG = Duration.ofMinutes(2);

  private final AtomicLong now = new AtomicLong();

  /** Sends the response to the request with the number 2. */
  private interface Leader {
    void respond(RawConnection client, Runnable passSilence) throws Exception;
  }

  @Test
  void keepsLeaderThatSendsALargeResponseSlowly() throws Exception {
    byte[] response =
        RawConnection.bytes(
            new ClientMessage.Response(2, new ClientResponse.Value(new byte[1 << 20], 1), 1));
    assertSucceeds(
        new ClientRequest.Read(new byte[1]),
        (client, passSilence) -> {
          for (int at = 0; at < response.length; at += 100_000) {
            client.send(Arrays.copyOfRange(response, at, Math.min(response.length, at + 100_000)));
            client.awaitAcknowledgement();
            passSilence.run();
          }
        });
  }

  /** A retry would not get the result, because the cluster keeps only small ones. */
  @Test
  void keepsLeaderThatPausesWithinTheResultOfACommand() throws Exception {
    ClientResponse executed =
        new ClientResponse.Executed(1, new byte[ResponseParts.BYTES + 200_000]);
    List<ByteBuf> parts = ResponseParts.encode(new ClientMessage.Response(2, executed, 1));
    assertSucceeds(
        new ClientRequest.Propose(new SessionKey(1, 1), 1, 1, new byte[1]),
        (client, passSilence) -> {
          client.send(ByteBufUtil.getBytes(parts.get(0)));
          client.send(ByteBufUtil.getBytes(parts.get(1).readSlice(100_000)));
          client.awaitAcknowledgement(); // of the whole first part
          for (int i = 0; i < 4; i++) {
            passSilence.run();
          }
          client.send(ByteBufUtil.getBytes(parts.get(1)));
        });
  }

  private void assertSucceeds(ClientRequest request, Leader leader) throws Exception {
    NettyClientThread thread = new NettyClientThread();
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      Member self = new Member(new NodeId("n1"), "127.0.0.1:" + server.getLocalPort());
      HostConnection.Connector connector = thread.connector(Hello.CLIENT, "g");
      var dispatcher =
          new RequestDispatcher(
              connector, List.of(self.address()), false, lost -> {}, now::get, new Random(7));
      var pending = new PendingRequest(request, LONG.toNanos());
      thread.execute(() -> dispatcher.submit(pending));
      try (RawConnection client = new RawConnection(server.accept())) {
        client.message();
        client.send(Welcome.accepted(1, new ProcessId(self.id(), 1))).message();
        var status =
            new ClientResponse.Status(self.id(), self.id(), 1, 1, Configuration.of(List.of(self)));
        client.send(new ClientMessage.Response(1, status, 1)).message();

        leader.respond(
            client,
            () -> {
              now.addAndGet(LeaderConnection.MAX_SILENCE.toNanos());
              thread.call(dispatcher::onTick);
            });

        assertThat(pending.response).succeedsWithin(LONG);
      }
    } finally {
      thread.close();
    }
  }
}
