package io.balsa.raft.examples.plugins;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.balsa.raft.spi.Network;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * A network on gRPC, without TLS. Each connection is one bidirectional stream of frames.
 *
 * <pre>{@code
 * builder.transport(NetworkTransport.of(new GrpcNetwork("10.0.0.1:7000")))
 *     .bootstrapUntil(lastDay) // only for the first start of a cluster
 * }</pre>
 */
public final class GrpcNetwork implements Network {
  private static final MethodDescriptor<byte[], byte[]> FRAMES =
      MethodDescriptor.newBuilder(new Bytes(), new Bytes())
          .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
          .setFullMethodName("balsa.Network/Frames")
          .build();

  private final URI address;
  private Server server;

  /** Creates a network that will listen on {@code host:port}. */
  public GrpcNetwork(String address) {
    this.address = URI.create("grpc://" + address);
  }

  @Override
  public void listen(Function<Connection, Listener> acceptor) throws IOException {
    ServerCalls.BidiStreamingMethod<byte[], byte[]> accept =
        responses -> {
          // Without this handler, gRPC throws when a frame is sent to a peer that has left.
          ((ServerCallStreamObserver<byte[]>) responses).setOnCancelHandler(() -> {});
          return new Receiver(acceptor.apply(new Sender(responses, () -> {})));
        };
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(address.getHost(), address.getPort()))
            .directExecutor() // listeners never block
            .addService(
                ServerServiceDefinition.builder(FRAMES.getServiceName())
                    .addMethod(FRAMES, ServerCalls.asyncBidiStreamingCall(accept))
                    .build())
            .build()
            .start();
  }

  /** A shared channel would queue heartbeats behind data, and add its own backoff to Balsa's. */
  @Override
  public Connection connect(String target, Listener listener) {
    ManagedChannel channel =
        ManagedChannelBuilder.forTarget(target).usePlaintext().directExecutor().build();
    StreamObserver<byte[]> requests =
        ClientCalls.asyncBidiStreamingCall(
            channel.newCall(FRAMES, CallOptions.DEFAULT), new Receiver(listener));
    listener.opened(); // gRPC buffers the frames until it has connected
    // The last frames get a moment to leave. A dead peer must not keep the channel for ever.
    return new Sender(
        requests,
        () ->
            CompletableFuture.delayedExecutor(2, SECONDS).execute(channel.shutdown()::shutdownNow));
  }

  @Override
  public void close() {
    try {
      server.shutdown().awaitTermination(2, SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    server.shutdownNow();
  }

  private record Sender(StreamObserver<byte[]> stream, Runnable release) implements Connection {
    @Override
    public void send(byte[] frame) {
      stream.onNext(frame);
    }

    @Override
    public void close() {
      stream.onCompleted();
      release.run();
    }
  }

  private record Receiver(Listener listener) implements StreamObserver<byte[]> {
    @Override
    public void onNext(byte[] frame) {
      listener.received(frame);
    }

    @Override
    public void onError(Throwable error) {
      boolean hasLeft = Status.fromThrowable(error).getCode() == Status.Code.CANCELLED;
      listener.closed(hasLeft ? null : error);
    }

    @Override
    public void onCompleted() {
      listener.closed(null);
    }
  }

  private static final class Bytes implements MethodDescriptor.Marshaller<byte[]> {
    @Override
    public InputStream stream(byte[] frame) {
      return new ByteArrayInputStream(frame);
    }

    @Override
    public byte[] parse(InputStream frame) {
      try {
        return frame.readAllBytes();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
