package io.balsa.raft.transport.netty.internal;

import io.balsa.raft.model.Operation;
import io.balsa.raft.spi.ClientRequest;
import io.balsa.raft.spi.ClientResponse;
import io.balsa.raft.spi.Failure;
import io.balsa.raft.transport.netty.Authorizer;
import io.balsa.raft.transport.netty.Principal;
import io.balsa.raft.transport.netty.codec.ClientFrame;
import io.balsa.raft.transport.netty.codec.MalformedFrameException;
import io.balsa.raft.transport.netty.codec.RecordCodec;
import io.balsa.raft.transport.netty.codec.Wire;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * The node's side of an open connection with a client.
 *
 * <ul>
 *   <li>Each request gets one response with its number, in any order.
 *   <li>The node stops reading from a client that does not read its responses. It closes the
 *       connection when too many bytes are unsent for all clients together.
 *   <li>Keep-alives of such a client are not read either. Then {@code receiving} shows that it is
 *       alive.
 * </ul>
 */
final class ClientConnection extends AcceptedConnection {
  /** A command of 4 MiB and the fields around it. */
  private static final int MAX_FRAME_BYTES = (4 << 20) + 1024;

  /** Responses are written in chunks, because only a finished write shows that the client reads. */
  private static final int CHUNK_BYTES = 64 << 10;

  /** A request, and the reason why it is denied or null. */
  private record Unauthorized(ClientFrame.Request asked, CompletableFuture<String> refusal) {}

  private final Principal principal;
  private final String client;
  private final ClientMemoryBudget.Share memory;
  private final Queue<Unauthorized> unauthorized = new ArrayDeque<>();
  private final Queue<ByteBuf> responses = new ConcurrentLinkedQueue<>();
  private final LoopTask drain;
  private boolean receiving;

  ClientConnection(
      Channel channel,
      GroupLink link,
      Principal principal,
      String client,
      Reactor reactor,
      ClientMemoryBudget memory) {
    super(channel, link, reactor);
    this.principal = principal;
    this.client = client;
    this.memory = memory.share(this::fail);
    channel.closeFuture().addListener(end -> this.memory.release()); // it may be closed already
    this.drain = new LoopTask(reactor::execute, this::drain);
  }

  @Override
  ClientFrameDecoder decoder() {
    int most = Math.min(MAX_FRAME_BYTES, reactor.limits().frameBytes());
    return new ClientFrameDecoder(most, memory);
  }

  @Override
  void onOpen() {
    link.addClient(this);
  }

  @Override
  String name() {
    return "the client at " + channel.remoteAddress();
  }

  @Override
  void onFrame(ByteBuf frame) throws MalformedFrameException {
    receiving = false;
    if (!closed && frame.isReadable()) {
      onRequest(RecordCodec.read(ClientFrame.Request.class, frame));
    }
  }

  /** Asks at once, because slow calls one after the other would outlast their decisions. */
  private void onRequest(ClientFrame.Request asked) {
    unauthorized.add(new Unauthorized(asked, refusalReason(asked.request())));
    if (unauthorized.size() == 1) {
      authorizeNext();
    }
  }

  /** Handles requests in order, as long as the authorizer has decided. Reads no more meanwhile. */
  private void authorizeNext() {
    while (!closed && !unauthorized.isEmpty()) {
      CompletableFuture<String> refusal = unauthorized.peek().refusal;
      if (!refusal.isDone()) {
        refusal.thenRun(this::authorizeNext).exceptionally(this::failAfterDecision);
        break;
      }
      handle(unauthorized.remove().asked, refusal.join());
    }
    updateReading();
  }

  private void handle(ClientFrame.Request asked, String refusalReason) {
    if (refusalReason == null) {
      link.onRequest(client, asked.request(), response -> respond(asked.id(), response));
    } else {
      link.rateLimitedLog().warn("refused a request of a client: {}", refusalReason);
      respond(asked.id(), new ClientResponse.Failed(Failure.REFUSED, refusalReason));
    }
  }

  /** Returns why a request is denied, or null. The future completes on the loop's thread. */
  private CompletableFuture<String> refusalReason(ClientRequest request) {
    if (request instanceof ClientRequest.Status) {
      return reactor
          .authorizations()
          .permitsClient(principal, link.group())
          .thenApply(
              permitted ->
                  permitted ? null : Authorizations.clientRefusal(principal, link.group()));
    } else if (request == null
        || request instanceof ClientRequest.Execute e && e.operation() == null
        || request instanceof ClientRequest.Read read && read.consistency() == null) {
      return CompletableFuture.completedFuture(
          "node %s does not support this request, which belongs to a later release: upgrade the node"
              .formatted(link.self()));
    }
    Authorizer.Action action = action(request);
    return reactor
        .authorizations()
        .permits(principal, action, link.group())
        .thenApply(permitted -> permitted ? null : deny(action));
  }

  private String deny(Authorizer.Action action) {
    return "%s has no permission for %s in group %s: %s"
        .formatted(principal, action, link.group(), Authorizations.REFUSAL);
  }

  private static Authorizer.Action action(ClientRequest request) {
    if (request instanceof ClientRequest.Read) {
      return Authorizer.Action.CLIENT_READ;
    } else if (request instanceof ClientRequest.Execute e
        && e.operation() instanceof Operation.ChangeConfiguration) {
      return Authorizer.Action.MEMBERSHIP;
    } else if (request instanceof ClientRequest.Execute e
        && e.operation() instanceof Operation.TransferLeadership) {
      return Authorizer.Action.TRANSFER;
    } else if (request instanceof ClientRequest.TakeSnapshot
        || request instanceof ClientRequest.ReadSnapshot) {
      return Authorizer.Action.SNAPSHOT;
    }
    return request instanceof ClientRequest.Administrative
        ? Authorizer.Action.ADMIN
        : Authorizer.Action.CLIENT_WRITE;
  }

  /** Sends a response. Any thread calls this. */
  private void respond(long id, ClientResponse response) {
    ByteBuf frame = RecordCodec.toFrame(new ClientFrame.Response(id, response));
    if (frame.readableBytes() > reactor.limits().frameBytes()) {
      String reason =
          "the response is larger than the limit of " + reactor.limits().frameBytes() + " bytes";
      link.rateLimitedLog().warn("a request of {} failed: {}", name(), reason);
      Failure problem =
          response instanceof ClientResponse.Executed ? Failure.RESPONSE_LOST : Failure.REFUSED;
      frame =
          RecordCodec.toFrame(
              new ClientFrame.Response(id, new ClientResponse.Failed(problem, reason)));
    }
    responses.add(frame);
    drain.request();
  }

  private void drain() {
    boolean written = false;
    for (ByteBuf frame = responses.poll(); frame != null; frame = responses.poll()) {
      if (!closed) {
        write(frame);
        written = true;
      }
    }
    if (written) {
      channel.flush();
    }
  }

  /** After a lost chunk, the client would take bytes of the next response for those of this one. */
  private void write(ByteBuf bytes) {
    long size = bytes.readableBytes();
    memory.add(size);
    boolean isWhole = false;
    try {
      boolean isIntact = true;
      while (isIntact && bytes.readableBytes() > CHUNK_BYTES) {
        isIntact = writeChunk(bytes.readRetainedSlice(CHUNK_BYTES), 0);
      }
      isWhole = isIntact && writeChunk(bytes, size);
    } finally {
      closed |= !isWhole; // needs no memory
    }
  }

  /** Returns false and closes the connection if Netty has no memory for the chunk, for example. */
  private boolean writeChunk(ByteBuf chunk, long freedBytes) {
    Throwable failure =
        channel.write(chunk).addListener(sent -> onSent(freedBytes, sent.cause())).cause();
    if (failure != null) {
      fail(failure);
    }
    return failure == null;
  }

  private void onSent(long bytes, Throwable failure) {
    receiving |= !channel.config().isAutoRead();
    memory.add(-bytes);
    if (failure != null && !Wire.isDisconnect(failure)) { // no warning: the client may have ended
      link.rateLimitedLog()
          .info("could not send a response to {}: {}", name(), Wire.describe(failure));
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext ctx) {
    updateReading();
  }

  private void updateReading() {
    channel.config().setAutoRead(channel.isWritable() && unauthorized.isEmpty());
  }

  @Override
  void onSilence() {
    if (!receiving) {
      super.onSilence();
    }
    receiving = false;
  }

  @Override
  void onEnd() {
    link.removeClient(this);
  }
}
