package io.balsa.raft.transport.netty.internal;

import io.balsa.raft.internal.support.IsolatedFuture;
import io.balsa.raft.transport.netty.concurrent.BlockingCalls;
import io.balsa.raft.transport.netty.concurrent.DaemonThreads;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;

/**
 * Resolves host names without blocking the caller.
 *
 * <ul>
 *   <li>Each name has its own thread and at most one look-up at a time, so a slow name server
 *       delays no other name.
 *   <li>A node finds a peer again that has moved to another address, because each look-up asks the
 *       resolver. The addresses of the latest success are used only if a look-up fails.
 *   <li>The returned future reports all errors, for any kind of address.
 * </ul>
 */
public final class NameLookup {
  private static final int MAX_THREADS = 256;

  /** Returns the addresses of a host. The look-up may block. */
  public interface Resolver {
    InetAddress[] addressesOf(String host) throws UnknownHostException;
  }

  private final Resolver resolver;
  private final ExecutorService threads;
  private final Map<String, CompletableFuture<InetAddress[]>> running = new ConcurrentHashMap<>();
  private final Map<String, InetAddress[]> known = new ConcurrentHashMap<>();

  public NameLookup(Resolver resolver, String threadName) {
    this.resolver = resolver;
    this.threads = new BlockingCalls(DaemonThreads.named(threadName), MAX_THREADS);
  }

  /**
   * Returns a future with the addresses of a host. If the host is unknown, the future fails with an
   * {@link UnknownHostException}.
   */
  public CompletableFuture<InetAddress[]> lookUp(String host) {
    if (NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host)) {
      return literal(host);
    }
    CompletableFuture<InetAddress[]> created = new IsolatedFuture<>();
    CompletableFuture<InetAddress[]> earlier = running.putIfAbsent(host, created);
    if (earlier != null) {
      return earlier;
    }
    try {
      threads.execute(() -> resolve(host, created));
    } catch (RejectedExecutionException | OutOfMemoryError e) { // closed, or no thread is left
      running.remove(host);
      created.completeExceptionally(e);
    }
    return created;
  }

  /**
   * Parses an address without a name server. Fails for an IPv6 zone that this machine does not
   * have.
   */
  private static CompletableFuture<InetAddress[]> literal(String address) {
    try {
      return IsolatedFuture.completedFuture(InetAddress.getAllByName(address));
    } catch (UnknownHostException e) {
      return IsolatedFuture.failedFuture(e);
    }
  }

  private void resolve(String host, CompletableFuture<InetAddress[]> result) {
    try {
      InetAddress[] found = resolver.addressesOf(host);
      known.put(host, found);
      running.remove(host);
      result.complete(found);
    } catch (Throwable e) {
      running.remove(host);
      InetAddress[] earlier = known.get(host);
      if (earlier == null) {
        result.completeExceptionally(e);
      } else {
        result.complete(earlier);
      }
    }
  }

  public void close() {
    threads.shutdownNow();
  }
}
