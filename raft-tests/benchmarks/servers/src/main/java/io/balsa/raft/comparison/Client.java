package io.balsa.raft.comparison;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** One session with a cluster. Thread-safe. */
interface Client {
  /** Writes a key for the first time. */
  default void create(String key, String value) throws Exception {
    put(key, value).get();
  }

  /** Completes when a majority has the value on disk. */
  CompletableFuture<?> put(String key, String value) throws Exception;

  /** Uses the strongest read that the system offers. */
  CompletableFuture<String> get(String key) throws Exception;

  /** Waits for a fair lock. Closing the result waits for the release. */
  AutoCloseable lock(String name) throws Exception;

  /** Reports the new values of a key until the result is closed. */
  AutoCloseable watch(String key, Consumer<String> listener) throws Exception;
}
