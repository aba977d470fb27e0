package io.balsa.raft.tests.transports;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.examples.demo.FreePorts;
import io.balsa.raft.model.HostPort;
import io.balsa.raft.spi.Network;
import io.balsa.raft.testkit.NetworkContract;
import io.balsa.raft.testkit.internal.Await;
import io.balsa.raft.transport.netty.codec.TransportLimits;
import io.balsa.raft.transport.netty.internal.NettyNetwork;
import io.balsa.raft.transport.netty.internal.Reactor;
import io.balsa.raft.transport.netty.tls.Security;
import java.io.IOException;
import java.net.InetAddress;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

class NettyNetworkContractTest extends NetworkContract {
  @Override
  protected Network create(String address) {
    Reactor loop = new Reactor(address, TransportLimits.DEFAULT);
    return new NetworkOnLoop(
        loop,
        new NettyNetwork(
            loop, Security.none(), InetAddress::getAllByName, HostPort.parse(address)));
  }

  @Override
  protected String freeAddress() throws IOException {
    return "127.0.0.1:" + FreePorts.find(1).get(0);
  }

  /** The bundled network shares the thread of its transport, so its calls must run there. */
  private record NetworkOnLoop(Reactor loop, Network network) implements Network {
    @Override
    public void listen(Function<Connection, Listener> acceptor) throws IOException {
      try {
        network.listen(inbound -> acceptor.apply(new ConnectionOnLoop(loop, inbound)));
      } catch (IOException e) {
        close();
        throw e;
      }
    }

    @Override
    public Connection connect(String address, Listener listener) {
      return new ConnectionOnLoop(
          loop,
          CompletableFuture.supplyAsync(() -> network.connect(address, listener), loop::execute)
              .join());
    }

    @Override
    public void close() throws IOException {
      network.close();
      assertThat(loop.close(Await.LONG)).isTrue();
    }
  }

  private record ConnectionOnLoop(Reactor loop, Network.Connection connection)
      implements Network.Connection {
    @Override
    public void send(byte[] frame) {
      call(() -> connection.send(frame));
    }

    @Override
    public void flush() {
      call(connection::flush);
    }

    @Override
    public void close() {
      call(connection::close);
    }

    private void call(Runnable method) {
      CompletableFuture.runAsync(method, loop::execute).join();
    }
  }
}
