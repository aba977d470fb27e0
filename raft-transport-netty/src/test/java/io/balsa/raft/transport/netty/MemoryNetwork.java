package io.balsa.raft.transport.netty;

import io.balsa.raft.spi.Network;
import io.balsa.raft.spi.Principal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/** A network in memory that buffers without a limit, and calls its listeners on its own thread. */
final class MemoryNetwork implements Network {
  private final ExecutorService thread = Executors.newSingleThreadExecutor();
  private final Map<String, MemoryNetwork> all;
  private final Principal self;
  volatile Function<Connection, Listener> acceptor;

  /** Returns the frames that arrive in place of a sent one. */
  volatile Function<byte[], List<byte[]>> fault = List::of;

  /** The frames that each outbound connection has sent. */
  final List<List<byte[]>> recordings = new CopyOnWriteArrayList<>();

  final AtomicInteger closes = new AtomicInteger();

  MemoryNetwork(Map<String, MemoryNetwork> all, String address, Principal self) {
    this.all = all;
    this.self = self;
    all.put(address, this);
  }

  @Override
  public void listen(Function<Connection, Listener> newAcceptor) {
    acceptor = newAcceptor;
  }

  @Override
  public Connection connect(String address, Listener listener) {
    MemoryNetwork target = all.get(address);
    if (target == null || target.acceptor == null) {
      throw new IllegalStateException("nothing listens at " + address);
    }
    Listener inbound = target.acceptor.apply(target.new End(listener, self, new ArrayList<>()));
    List<byte[]> recording = new CopyOnWriteArrayList<>();
    recordings.add(recording);
    listener.opened();
    return new End(inbound, target.self, recording);
  }

  @Override
  public void close() {
    closes.incrementAndGet();
    acceptor = null;
    thread.shutdown();
  }

  private final class End implements Connection {
    private final Listener other;
    private final Principal principal;
    private final List<byte[]> recording;

    End(Listener other, Principal principal, List<byte[]> recording) {
      this.other = other;
      this.principal = principal;
      this.recording = recording;
    }

    @Override
    public void send(byte[] frame) {
      recording.add(frame);
      List<byte[]> frames = fault.apply(frame);
      thread.execute(() -> frames.forEach(this::deliver));
    }

    private void deliver(byte[] frame) {
      byte[] reused = frame.clone();
      other.received(reused);
      Arrays.fill(reused, (byte) 0);
    }

    @Override
    public void close() {
      thread.execute(() -> other.closed(null));
    }

    @Override
    public Principal principal() {
      return principal;
    }
  }
}
