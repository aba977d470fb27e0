package io.balsa.raft.examples.demo;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/**
 * A resource behind a lock. It refuses each use with a lower fencing token than an earlier one.
 *
 * <p>A process opens a connection before it acquires the lock, and sends its token with each use.
 * The resource can therefore tell whether tokens increase.
 */
final class GuardedResource implements AutoCloseable {

  /** The first use by a holder, which does nothing more until it gets the response. */
  record Use(long token, CompletableFuture<Void> response) {}

  private final ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
  private final Map<String, CompletableFuture<Use>> awaited = new ConcurrentHashMap<>();
  private final List<String> problems = new CopyOnWriteArrayList<>();
  private final Map<Long, String> holders = new HashMap<>();
  private final Set<Long> refused = new HashSet<>();
  private long highest;

  GuardedResource() throws IOException {
    start(this::accept);
  }

  private static void start(Runnable work) {
    Thread thread = new Thread(work, "resource");
    thread.setDaemon(true);
    thread.start();
  }

  int port() {
    return server.getLocalPort();
  }

  private void accept() {
    while (!server.isClosed()) {
      try {
        Socket socket = server.accept();
        start(() -> serve(socket));
      } catch (IOException e) {
        return; // closed
      }
    }
  }

  private void serve(Socket socket) {
    try (socket) {
      DataInputStream in = new DataInputStream(socket.getInputStream());
      DataOutputStream out = new DataOutputStream(socket.getOutputStream());
      String process = in.readUTF();
      long before = highest();
      out.writeBoolean(true);
      long token = in.readLong();
      checkNewHolder(process, token, before);
      CompletableFuture<Use> watcher = awaited.remove(process);
      boolean accepted = use(token);
      if (watcher != null) {
        Use use = new Use(token, new CompletableFuture<>());
        watcher.complete(use);
        use.response.join();
      }
      while (true) {
        out.writeBoolean(accepted);
        accepted = use(in.readLong());
      }
    } catch (IOException e) {
      return; // the process has finished, or was killed
    }
  }

  private synchronized long highest() {
    return highest;
  }

  /** Compares a token with the highest one before the process began to acquire the lock. */
  private synchronized void checkNewHolder(String process, long token, long before) {
    String earlier = holders.putIfAbsent(token, process);
    if (earlier != null || token <= before) {
      problems.add(
          "%s has token %d, which belongs to %s; the highest token was %d"
              .formatted(process, token, earlier, before));
    }
  }

  private synchronized boolean use(long token) {
    highest = Math.max(highest, token);
    if (token < highest) {
      refused.add(token);
    }
    return token == highest;
  }

  /** Waits until a process gets the lock and uses the resource. The response is withheld. */
  Use awaitUse(String process) throws Exception {
    CompletableFuture<Use> use = new CompletableFuture<>();
    awaited.put(process, use);
    return use.get(Await.LIMIT.toSeconds(), TimeUnit.SECONDS);
  }

  void awaitNextHolder(Use use) throws Exception {
    Await.until("another holder", () -> hasProblems() || highest() > use.token);
  }

  void awaitRefusal(Use use) throws Exception {
    Await.until("a refusal", () -> hasProblems() || isRefused(use.token));
  }

  synchronized boolean isRefused(long token) {
    return refused.contains(token);
  }

  private boolean hasProblems() {
    return !problems.isEmpty();
  }

  /** Returns the tokens that were not higher than those of earlier holders. */
  List<String> problems() {
    return problems;
  }

  @Override
  public void close() throws IOException {
    server.close();
  }
}
