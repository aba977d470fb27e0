package io.balsa.raft.examples.demo;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.client.RaftClient;
import io.balsa.raft.examples.common.Outcome;
import io.balsa.raft.examples.kv.KeyValueCommand;
import io.balsa.raft.examples.kv.KeyValueModel;
import io.balsa.raft.examples.kv.KeyValueModel.Kind;
import io.balsa.raft.examples.kv.KeyValueModel.Request;
import io.balsa.raft.examples.kv.KeyValueResult;
import io.balsa.raft.examples.kv.KeyValueStore.Versioned;
import io.balsa.raft.testkit.history.History;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/**
 * Threads that use a key-value store through all its clients, and the history of their operations.
 *
 * <ul>
 *   <li>Their keys are new, so each history starts empty and is short enough to be checked.
 * </ul>
 */
final class KeyValueClients implements AutoCloseable {
  private static final int THREADS = 4;

  /** The number of keys, which are the prefix and a number from 0. */
  static final int KEYS = 6;

  private static final int DIARY_EVERY = 4;
  private static final Duration PATIENCE = Duration.ofSeconds(2);

  /** Enough for a few requests per key during a fault. More would only make the check slow. */
  private static final long PAUSE_NANOS = 2_000_000;

  private final Cluster cluster;
  private final String prefix;
  private final RaftClient outside;
  private final List<SequentialWriter> diaries = new CopyOnWriteArrayList<>();
  private final History<Request, String> history = new History<>();
  private final AtomicInteger responded = new AtomicInteger();
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean closed;

  private KeyValueClients(Cluster cluster, String prefix, RaftClient outside) {
    this.cluster = cluster;
    this.prefix = prefix;
    this.outside = outside;
  }

  /** Starts clients whose keys begin with the prefix. */
  static KeyValueClients start(Cluster cluster, String[] addresses, String prefix, long seed)
      throws IOException {
    RaftClient outside = RaftClient.builder(addresses).requestTimeout(PATIENCE).insecure().open();
    KeyValueClients clients = new KeyValueClients(cluster, prefix, outside);
    for (int i = 0; i < THREADS; i++) {
      int number = i;
      Thread thread =
          new Thread(() -> clients.run(number, new SplittableRandom(seed + number)), "client-" + i);
      clients.threads.add(thread);
      thread.start();
    }
    return clients;
  }

  /** The operations so far; complete after {@link #close}. */
  History<Request, String> history() {
    return history;
  }

  /** Wrong results that the history does not show. */
  List<String> problems() {
    return diaries.stream().flatMap(diary -> diary.problems().stream()).toList();
  }

  private RemoteNode node(SplittableRandom random) {
    List<NodeProcess> nodes = List.copyOf(cluster.nodes());
    return cluster.remote(nodes.get(random.nextInt(nodes.size())), PATIENCE);
  }

  private KeyValueAccess store(SplittableRandom random) {
    int way = random.nextInt(4);
    return way == 0
        ? new KeyValueAccess.InSession(outside)
        : new KeyValueAccess.OfNode(new RemoteStore(node(random)), way == 1);
  }

  private void run(int number, SplittableRandom random) {
    SequentialWriter diary =
        new SequentialWriter(() -> node(random), prefix + "diary" + number + ".");
    diaries.add(diary);
    try {
      for (int turn = 0; !closed; turn++) {
        if (turn % DIARY_EVERY == 0) {
          responded.addAndGet(diary.turn());
        }
        KeyValueAccess store = store(random);
        Kind kind = Kind.values()[random.nextInt(Kind.values().length)];
        boolean brings = kind != Kind.GET && kind != Kind.DELETE;
        String key = prefix + random.nextInt(KEYS);
        Request request = new Request(kind, key, brings ? number + "." + turn + " " : "");
        execute(number, store, request);
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void execute(int number, KeyValueAccess store, Request request)
      throws InterruptedException {
    long id = history.invoke(number, request, System.nanoTime());
    Outcome<String> outcome = execute(store, request);
    if (outcome instanceof Outcome.Executed<String> executed) {
      history.completed(id, executed.value(), System.nanoTime());
      responded.incrementAndGet();
    } else if (outcome instanceof Outcome.Unknown) {
      history.unknown(id, System.nanoTime());
    } else {
      history.notExecuted(id, System.nanoTime());
    }
  }

  private static Outcome<String> execute(KeyValueAccess store, Request request)
      throws InterruptedException {
    return switch (request.kind()) {
      case GET -> told(store.get(request.key()), KeyValueClients::text);
      case PUT -> told(put(store, request, KeyValueCommand.ANY), receipt -> "put");
      case APPEND ->
          told(store.append(request.key(), request.value().getBytes(UTF_8)), receipt -> "appended");
      case DELETE ->
          told(
              store.delete(request.key()),
              receipt -> KeyValueModel.deleted(receipt.version() != KeyValueCommand.ABSENT));
      case SWAP -> swap(store, request);
    };
  }

  private static Outcome<String> swap(KeyValueAccess store, Request request)
      throws InterruptedException {
    Outcome<Optional<Versioned>> read = store.get(request.key());
    if (!(read instanceof Outcome.Executed<Optional<Versioned>> seen)) {
      return new Outcome.NotExecuted<>("the read failed");
    }
    long version = seen.value().map(Versioned::version).orElse(KeyValueCommand.ABSENT);
    Outcome<KeyValueResult> put = put(store, request, version);
    boolean conflict =
        put instanceof Outcome.Executed<KeyValueResult> executed
            && executed.value().result() == KeyValueResult.Result.CONFLICT;
    return conflict
        ? new Outcome.NotExecuted<>("another client changed the value")
        : told(put, receipt -> text(seen.value()));
  }

  private static Outcome<KeyValueResult> put(KeyValueAccess store, Request request, long expected)
      throws InterruptedException {
    return store.put(request.key(), request.value().getBytes(UTF_8), expected);
  }

  private static String text(Optional<Versioned> found) {
    return found.map(versioned -> new String(versioned.value(), UTF_8)).orElse(KeyValueModel.NONE);
  }

  private static <T> Outcome<String> told(Outcome<T> outcome, Function<T, String> what) {
    if (outcome instanceof Outcome.Executed<T> executed) {
      return new Outcome.Executed<>(what.apply(executed.value()));
    } else if (outcome instanceof Outcome.Unknown<T> unknown) {
      return new Outcome.Unknown<>(unknown.reason());
    }
    return new Outcome.NotExecuted<>(((Outcome.NotExecuted<T>) outcome).reason());
  }

  /** Waits for this many further results. */
  void awaitMore(int count) throws InterruptedException, Await.TimeoutException {
    int enough = responded.get() + count;
    Await.until(count + " more results", () -> responded.get() >= enough);
  }

  /** Stops all clients. Each waits for its current request. */
  @Override
  public void close() {
    closed = true;
    Threads.join(threads);
    outside.close();
  }
}
