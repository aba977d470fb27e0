package io.balsa.raft.examples.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.RaftNode;
import io.balsa.raft.examples.kv.KeyValueStore.Versioned;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.testkit.simulation.Simulation;
import io.balsa.raft.testkit.simulation.Workload;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class KeyValueSimulationTest {
  @Test
  void isLinearizableUnderFaults() {
    Simulation.of(new KeysAndValues(), FileStorage::open).run(Integer.getInteger("balsa.seeds", 5));
  }

  /** Clients write, read, delete and swap the values of a few keys. */
  static final class KeysAndValues extends KeyValueModel
      implements Workload<KeyValueStore, String, KeyValueModel.Request, String> {
    private static final int KEYS = 5;

    @Override
    public KeyValueStore stateMachine() {
      return new KeyValueStore();
    }

    @Override
    public Request next(RandomGenerator random) {
      String key = "k" + random.nextInt(KEYS);
      String value = Long.toHexString(random.nextLong());
      return switch (random.nextInt(10)) {
        case 0, 1, 2 -> new Request(Kind.GET, key, "");
        case 3, 4 -> new Request(Kind.PUT, key, value);
        case 5 -> new Request(Kind.DELETE, key, "");
        case 6 -> new Request(Kind.APPEND, key, value);
        default -> new Request(Kind.SWAP, key, value);
      };
    }

    @Override
    public CompletableFuture<String> execute(RaftNode<KeyValueStore> node, Request request) {
      return switch (request.kind()) {
        case GET -> node.read(store -> text(store.entries.get(request.key())));
        case PUT -> propose(node, put(request, KeyValueCommand.ANY)).thenApply(done -> "put");
        case APPEND -> propose(node, append(request)).thenApply(done -> "appended");
        case DELETE ->
            propose(node, new KeyValueCommand.Delete(request.key(), KeyValueCommand.ANY))
                .thenApply(done -> deleted(done.version() != KeyValueCommand.ABSENT));
        case SWAP -> swap(node, request);
      };
    }

    /** Retries after a conflict; another client has made progress then. */
    private static CompletableFuture<String> swap(RaftNode<KeyValueStore> node, Request request) {
      return node.read(store -> new Seen(store.entries.get(request.key())))
          .thenCompose(seen ->
              propose(node, put(request, seen.version()))
                  .thenCompose(receipt ->
                      receipt.result() == KeyValueResult.Result.CONFLICT
                          ? swap(node, request)
                          : CompletableFuture.completedFuture(text(seen.found))));
    }

    /** The result of a read. */
    private record Seen(Versioned found) {
      long version() {
        return found == null ? KeyValueCommand.ABSENT : found.version();
      }
    }

    private static KeyValueCommand put(Request request, long expected) {
      return new KeyValueCommand.Put(request.key(), request.value().getBytes(UTF_8), expected);
    }

    private static KeyValueCommand append(Request request) {
      return new KeyValueCommand.Append(
          request.key(), request.value().getBytes(UTF_8), KeyValueCommand.ANY);
    }

    private static CompletableFuture<KeyValueResult> propose(
        RaftNode<KeyValueStore> node, KeyValueCommand change) {
      return KeyValueStore.CODEC.send(change, node::proposeAtMostOnce);
    }

    private static String text(Versioned found) {
      return found == null ? NONE : new String(found.value(), UTF_8);
    }

    @Override
    public Object state(KeyValueStore store) {
      return store.digest();
    }
  }
}
