package io.balsa.raft.transport.netty;

import io.balsa.raft.internal.protocol.ClientRequest;
import io.balsa.raft.internal.protocol.ClientResponse;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Acts as the leader of all groups, and returns each command or query as its result. */
public final class EchoService implements RecordingReceiver.Service {
  public final AtomicInteger proposals = new AtomicInteger();

  /** The size of the result of each query, or -1 to return the query. */
  public volatile int resultBytes = -1;

  private final Member self;

  public EchoService(TestNode node) {
    self = node.member();
    node.inbox.service = this;
  }

  @Override
  public void serve(
      String client, String group, ClientRequest request, Consumer<ClientResponse> reply) {
    if (request instanceof ClientRequest.Propose p) {
      proposals.incrementAndGet();
      reply.accept(new ClientResponse.Executed(p.sequence(), p.command()));
    } else if (request instanceof ClientRequest.Read read) {
      reply.accept(
          new ClientResponse.Value(resultBytes < 0 ? read.query() : new byte[resultBytes], 1));
    } else if (request instanceof ClientRequest.OpenSession) {
      reply.accept(new ClientResponse.Opened(1));
    } else if (request instanceof ClientRequest.GetClusterStatus) {
      reply.accept(
          new ClientResponse.Status(self.id(), self.id(), 1, 1, Configuration.of(List.of(self))));
    } else {
      reply.accept(new ClientResponse.Done());
    }
  }
}
