package io.balsa.raft.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.NotExecutedException;
import io.balsa.raft.RaftException;
import io.balsa.raft.internal.protocol.ClientRequest;
import io.balsa.raft.internal.protocol.ClientResponse;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.transport.netty.TestNode;
import io.balsa.raft.transport.netty.codec.Hello;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class RaftAdminTest {
  private static final Duration LONG = Duration.ofMinutes(2);

  @Test
  void administersSeveralGroupsOnOneConnection() throws IOException {
    List<String> requests = new CopyOnWriteArrayList<>();
    try (TestNode node = TestNode.named("n1");
        RaftAdmin admin = RaftAdmin.connectInsecure(node.address(), "a")) {
      node.inbox.service =
          (client, group, request, reply) -> {
            requests.add(group + " " + request.getClass().getSimpleName());
            reply.accept(new ClientResponse.Done());
          };

      try (RaftAdmin view = admin.group("b").withTimeout(LONG)) {
        view.deleteGroup().join();
      }
      admin.discardReplica().join();

      assertThat(requests).containsExactly("b DeleteGroup", "a DiscardReplica");
      assertThat(node.transport().usage().clients()).isOne();
    }
  }

  @Test
  void requestForOneNodeReachesNoOther() throws IOException {
    List<ClientRequest> requests = new CopyOnWriteArrayList<>();
    try (TestNode node = TestNode.named("n1");
        RaftAdmin admin = RaftAdmin.connectInsecure(node.address(), "a")) {
      node.inbox.service =
          (client, group, request, reply) -> {
            requests.add(request);
            reply.accept(new ClientResponse.Done());
          };

      for (String connection : List.of("new", "open")) {
        assertThat(admin.onlyAt(new NodeId("n2")).group("b").discardReplica())
            .as(connection)
            .failsWithin(LONG)
            .withThrowableThat()
            .withCauseInstanceOf(NotExecutedException.class);
      }
      admin.onlyAt(node.id()).discardReplica().join();

      assertThat(requests).hasSize(1);
    }
  }

  @Test
  void requestToASilentNodeEndsAtTheTimeout() throws IOException {
    try (TestNode node = TestNode.named("n1");
        RaftAdmin admin = RaftAdmin.connectInsecure(node.address(), "a")) {
      node.inbox.service = (client, group, request, reply) -> {};
      assertThat(admin.withTimeout(Duration.ofMillis(50)).group("b").holdVersion())
          .failsWithin(LONG)
          .withThrowableThat()
          .withCauseInstanceOf(RaftException.class);
    }
  }

  @Test
  void requestForAnAbsentGroupIsNotExecuted() throws IOException {
    try (TestNode node = TestNode.named("n1");
        RaftAdmin admin = RaftAdmin.connectInsecure(node.address(), "absent")) {
      assertThat(admin.holdVersion())
          .failsWithin(LONG)
          .withThrowableThat()
          .withCauseInstanceOf(NotExecutedException.class)
          .withMessageContaining("no group absent");
    }
  }

  @Test
  void cl05_errorOnAThreadForCallbacksEndsTheClientAndItsRequests() throws Exception {
    NettyClientThread thread = new NettyClientThread();
    AdminConnection connection =
        new AdminConnection("127.0.0.1:1", thread, thread.connector(Hello.ADMIN, "g"));
    CountDownLatch end = new CountDownLatch(1);
    thread.whenEnded(() -> {
      connection.close("test");
      end.countDown();
    });

    thread
        .callbacks()
        .execute(() -> {
          throw new OutOfMemoryError("test");
        });
    end.await();

    assertThat(thread.isRunning()).isFalse();
    CompletableFuture<ClientResponse> response = new CompletableFuture<>();
    thread.call(() ->
        connection.send(
            new AdminConnection.Recipient("g", null),
            new ClientRequest.GetNodeStatus(),
            false,
            LONG,
            response));
    assertThat(response).isCompletedExceptionally();
    thread.close();
  }
}
