package io.balsa.raft.examples.demo;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.client.RaftClient;
import io.balsa.raft.examples.common.ClusterClient;
import io.balsa.raft.examples.common.Outcome;
import io.balsa.raft.examples.kv.KeyValueCommand;
import io.balsa.raft.examples.kv.KeyValueResult;
import io.balsa.raft.examples.kv.KeyValueStore;
import io.balsa.raft.examples.kv.KeyValueStore.Versioned;
import java.util.Optional;

/** One of several clients of a key-value store. Calls block. */
interface KeyValueAccess {
  Outcome<Optional<Versioned>> get(String key) throws InterruptedException;

  /** Stores a value if the key has this version; {@link KeyValueCommand#ANY} fits every version. */
  Outcome<KeyValueResult> put(String key, byte[] value, long expected) throws InterruptedException;

  /** Adds bytes to a value. Not executed until version 2 of the store is active. */
  Outcome<KeyValueResult> append(String key, byte[] value) throws InterruptedException;

  Outcome<KeyValueResult> delete(String key) throws InterruptedException;

  /** Uses HTTP requests to a node; reads use leases or a quorum. */
  record OfNode(RemoteStore node, boolean byLease) implements KeyValueAccess {
    @Override
    public Outcome<Optional<Versioned>> get(String key) throws InterruptedException {
      return byLease ? node.getByLease(key) : node.get(key);
    }

    @Override
    public Outcome<KeyValueResult> put(String key, byte[] value, long expected)
        throws InterruptedException {
      return node.put(key, value, expected);
    }

    @Override
    public Outcome<KeyValueResult> append(String key, byte[] value) throws InterruptedException {
      return node.append(key, value);
    }

    @Override
    public Outcome<KeyValueResult> delete(String key) throws InterruptedException {
      return node.delete(key, KeyValueCommand.ANY);
    }
  }

  /** Uses a session of a client outside the cluster. */
  record InSession(RaftClient client) implements KeyValueAccess {
    @Override
    public Outcome<Optional<Versioned>> get(String key) {
      return ClusterClient.await(client.read(key.getBytes(UTF_8)), KeyValueStore::found);
    }

    @Override
    public Outcome<KeyValueResult> put(String key, byte[] value, long expected) {
      return propose(new KeyValueCommand.Put(key, value, expected));
    }

    @Override
    public Outcome<KeyValueResult> append(String key, byte[] value) {
      KeyValueCommand append = new KeyValueCommand.Append(key, value, KeyValueCommand.ANY);
      return ClusterClient.await(
          client
              .requireVersion(append.since())
              .thenCompose(active -> client.propose(append.encode())),
          KeyValueStore.CODEC::decodeResult);
    }

    @Override
    public Outcome<KeyValueResult> delete(String key) {
      return propose(new KeyValueCommand.Delete(key, KeyValueCommand.ANY));
    }

    private Outcome<KeyValueResult> propose(KeyValueCommand change) {
      return ClusterClient.await(
          client.propose(change.encode()), KeyValueStore.CODEC::decodeResult);
    }
  }
}
