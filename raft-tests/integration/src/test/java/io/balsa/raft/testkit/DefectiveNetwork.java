package io.balsa.raft.testkit;

import io.balsa.raft.spi.Network;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** A network in memory with one mistake that the author of a network can make. */
final class DefectiveNetwork implements Network {
  enum Defect {
    NONE,
    /** Sends frames of more than 500 bytes twice. */
    RETRY,
    SIZE_LIMIT,
    /** All connections share one queue. */
    SHARED_QUEUE,
    BLOCKING_SEND,
    /** Does not try an address again that has failed. */
    BACKOFF
  }

  private final Map<String, Function<Connection, Listener>> acceptors;
  private final String address;
  private final Defect defect;
  private final Executor sharedQueue = newQueue();
  private final Set<String> failed = ConcurrentHashMap.newKeySet();

  /** Creates a network that reaches all others with the same map. */
  DefectiveNetwork(
      Map<String, Function<Connection, Listener>> acceptors, String address, Defect defect) {
    this.acceptors = acceptors;
    this.address = address;
    this.defect = defect;
  }

  /** Its thread ends when it is idle. */
  private static Executor newQueue() {
    return new ThreadPoolExecutor(0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>());
  }

  @Override
  public void listen(Function<Connection, Listener> acceptor) throws IOException {
    if (acceptors.putIfAbsent(address, acceptor) != null) {
      throw new IOException(address + " is in use");
    }
  }

  @Override
  public Connection connect(String target, Listener listener) {
    Function<Connection, Listener> acceptor = acceptors.get(target);
    if (acceptor == null || (defect == Defect.BACKOFF && failed.contains(target))) {
      failed.add(target);
      listener.closed(new IOException("connection refused"));
      return new Pipe(listener, Defect.NONE);
    }
    Listener inbound = acceptor.apply(new Pipe(listener, Defect.NONE));
    listener.opened();
    return new Pipe(inbound, defect);
  }

  @Override
  public void close() {
    acceptors.remove(address);
  }

  private final class Pipe implements Connection {
    private final Listener other;
    private final Defect mistake;
    private final Executor queue;

    Pipe(Listener other, Defect mistake) {
      this.other = other;
      this.mistake = mistake;
      queue = mistake == Defect.SHARED_QUEUE ? sharedQueue : newQueue();
    }

    @Override
    public void send(byte[] frame) {
      Runnable delivery = () -> other.received(frame);
      if (mistake == Defect.SIZE_LIMIT && frame.length == MAX_FRAME_BYTES) {
        close();
      } else if (mistake == Defect.BLOCKING_SEND) {
        CompletableFuture.runAsync(delivery, queue).join();
      } else {
        queue.execute(delivery);
      }
      if (mistake == Defect.RETRY && frame.length > 500) {
        queue.execute(delivery);
      }
    }

    @Override
    public void close() {
      queue.execute(() -> other.closed(null));
    }
  }
}
