package io.balsa.raft.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.AdminOperation;
import io.balsa.raft.internal.protocol.ClientRequest;
import io.balsa.raft.spi.Principal;
import io.balsa.raft.status.NodeStatus.Condition;
import io.balsa.raft.transport.netty.codec.ClientMessage;
import io.balsa.raft.transport.netty.codec.Hello;
import io.balsa.raft.transport.netty.codec.TransportLimits;
import io.balsa.raft.transport.netty.tls.Security;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** SE-04: an authorizer that blocks delays only the connections that it was asked about. */
@Tag("slow")
class BlockedAuthorizerTest {
  @Test
  void se04_blockedAuthorizerDelaysNoOtherConnection() throws IOException {
    CountDownLatch asked = new CountDownLatch(1);
    CountDownLatch release = new CountDownLatch(1);
    Authorizer blocking =
        (principal, action, group) -> {
          if (principal.equals(new Principal.Client(KeyDirectory.CLUSTER, "slow"))) {
            asked.countDown();
            try {
              release.await();
            } catch (InterruptedException e) {
              return false;
            }
          }
          return true;
        };
    KeyDirectory keys = KeyDirectory.of(SecureNodes.AUTHORITY, KeyDirectory.node("n1"));
    Tls tls = keys.settings().authorizer(blocking).build();
    List<RawConnection> slow = new ArrayList<>();
    try (TestNode n1 = SecureNodes.at("n1", tls, new LogLines().logger());
        TestNode n2 = SecureNodes.named("n2");
        TestNode n3 = SecureNodes.named("n3")) {
      TestNode.connect(n1, n2);
      KeyDirectory slowKeys = KeyDirectory.of(SecureNodes.AUTHORITY, KeyDirectory.client("slow"));
      for (int i = 0; i < 40; i++) {
        RawConnection client = SecureNodes.connect(n1, slowKeys, "TLSv1.3");
        slow.add(client);
        client.send(Hello.ofClient(Hello.CLIENT)).answer();
        client.send(RawConnection.request(1, "g", new ClientRequest.GetClusterStatus()));
      }
      TestNode.until(() -> asked.getCount() == 0);
      assertThat(n2.send(n1.id(), TestNode.heartbeat(1))).isTrue();
      assertThat(TestNode.round(n1.inbox.next().packet())).isEqualTo(1);
      TestNode.connect(n1, n2, n3);
      assertThat(n1.inbox.losses).isEmpty();
      TestNode.until(() -> !n1.conditions().isEmpty());
      release.countDown();
      assertThat(slow.get(39).response().id()).isOne();
      n2.send(n1.id(), TestNode.heartbeat(2));
      n1.inbox.next(); // the transport has finished with the decision
      assertThat(n1.conditions()).as("between two slow calls").contains(Condition.AUTHORIZER);
    } finally {
      slow.forEach(RawConnection::close);
    }
  }

  /**
   * One call after the other would outlast the validity of each decision, so a client with mixed
   * requests would need a call for each of them.
   */
  @Test
  void waitingRequestsAreAuthorizedTogether() throws IOException {
    CompletableFuture<Boolean> secondAsked = new CompletableFuture<>();
    Authorizer slow =
        (principal, action, group) -> {
          if (action == Authorizer.Action.SNAPSHOT) {
            secondAsked.completeOnTimeout(false, 1, TimeUnit.MINUTES).join();
          } else if (action == Authorizer.Action.TRANSFER) {
            secondAsked.complete(true);
          }
          return action == Authorizer.Action.CLIENT_READ;
        };
    KeyDirectory keys = KeyDirectory.of(SecureNodes.AUTHORITY, KeyDirectory.node("n1"));
    Tls tls = keys.settings().authorizer(slow).build();
    try (TestNode n1 = SecureNodes.at("n1", tls, new LogLines().logger());
        RawConnection client = SecureNodes.connect(n1, KeyDirectory.client("ann"))) {
      client.send(Hello.ofClient(Hello.CLIENT)).answer();
      ClientRequest transfer =
          new ClientRequest.Execute(new AdminOperation.TransferLeadership(null));
      client.send(RawConnection.request(1, "g", new ClientRequest.TakeSnapshot()));
      client.send(RawConnection.request(2, "g", transfer));
      ClientMessage.Response first = client.response();
      assertThat(first.id()).isEqualTo(1);
      assertThat(secondAsked).isCompletedWithValue(true);
    }
  }

  /** Otherwise, an operator would suspect the network. */
  @Test
  void refusalNamesTheAuthorizerThatBlocks() throws IOException {
    CountDownLatch release = new CountDownLatch(1);
    Authorizer blocking =
        (principal, action, group) -> {
          try {
            release.await();
          } catch (InterruptedException e) {
            return false;
          }
          return true;
        };
    KeyDirectory keys = KeyDirectory.of(SecureNodes.AUTHORITY, KeyDirectory.node("n1"));
    Security security =
        Security.tls(keys.settings().authorizer(blocking).build(), new LogLines().logger());
    TransportLimits limits = SecureNodes.limits(Duration.ofSeconds(1), Duration.ofHours(1));
    try (TestNode node = TestNode.with("n1", limits, security)) {
      TestNode.until(() -> reasonOfRefusal(node).contains("the Authorizer has not returned"));
      TestNode.until(() -> node.conditions().contains(Condition.AUTHORIZER));
    } finally {
      release.countDown();
    }
  }

  /** On a busy machine, the time limit may end the connection before the question. */
  private static String reasonOfRefusal(TestNode node) {
    try (RawConnection client = SecureNodes.connect(node, KeyDirectory.client("ann"))) {
      client.send(Hello.ofClient(Hello.CLIENT));
      client.answer();
      return client.ask("g", new ClientRequest.GetClusterStatus()).toString();
    } catch (IOException e) {
      return e.toString();
    }
  }
}
