package io.balsa.raft.coordination;

import static io.balsa.raft.coordination.DependentFuture.map;

import io.balsa.raft.NotExecutedException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.coordination.CoordinationQuery.AwaitChanges;
import io.balsa.raft.coordination.CoordinationQuery.GetEntry;
import java.util.Collections;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A small replicated map, for example for settings, feature flags and the addresses of processes.
 * All maps of a cluster can have 64 MiB together. A map without entries needs no memory.
 *
 * <p>Thread-safe. No method blocks. The futures fail like those of {@link RaftNode#proposeOnce} and
 * {@link RaftNode#read}. A {@link NotExecutedException} also reports that the maps are full.
 */
public final class ClusterMap {
  private final RequestSender sender;
  private final String name;

  ClusterMap(RequestSender sender, String name) {
    this.sender = sender;
    this.name = name;
  }

  /**
   * Reads an entry. The result reflects every change that was complete before this call.
   *
   * @param key the key
   * @return the entry, or null if there is none
   */
  public CompletableFuture<@Nullable MapEntry> get(String key) {
    return map(sender.read(new GetEntry(name, key)), MapEntry::of);
  }

  /**
   * Reads all entries. The result reflects every change that was complete before this call. If the
   * entries have more than 256 KiB, with 250 additional bytes for each, the result can also contain
   * a part of the changes during the call.
   *
   * @return a new map, in the order of the keys
   */
  public CompletableFuture<NavigableMap<String, MapEntry>> entries() {
    NavigableMap<String, MapEntry> found = new TreeMap<>();
    return map(readBehind("", found), done -> found);
  }

  private CompletableFuture<@Nullable Void> readBehind(
      String key, NavigableMap<String, MapEntry> found) {
    return sender
        .read(new AwaitChanges(name, -1, key))
        .thenCompose(
            part -> {
              part.entries().forEach((k, entry) -> found.put(k, MapEntry.of(entry)));
              return part.hasMore()
                  ? readBehind(part.entries().lastKey(), found)
                  : CompletableFuture.completedFuture(null);
            });
  }

  /**
   * Copies the map to the memory of this process, and keeps the copy up to date until the {@link
   * Coordination} is closed. So a service can read settings in each request:
   *
   * <pre>{@code
   * Map<String, String> flags = coordination.map("flags").localCopy().join(); // at the start
   * boolean isDark = "on".equals(flags.get("dark-mode")); // in each request
   * }</pre>
   *
   * <p>Changes arrive after some milliseconds. While the process is disconnected from the cluster,
   * the copy does not change.
   *
   * @return the values by key, as soon as the copy has all entries. The call waits while the
   *     cluster has no leader. The map is thread-safe, and refuses changes by the caller.
   */
  public CompletableFuture<Map<String, String>> localCopy() {
    Map<String, String> copy = new ConcurrentHashMap<>();
    MapWatch watch =
        watch(
            (key, entry) -> {
              if (entry == null) {
                copy.remove(key);
              } else {
                copy.put(key, entry.value());
              }
            });
    CompletableFuture<Map<String, String>> result =
        map(watch.listed(), listed -> Collections.unmodifiableMap(copy));
    result.whenComplete(
        (listed, failure) -> {
          if (failure != null) {
            watch.close();
          }
        });
    return result;
  }

  /**
   * Adds or replaces an entry.
   *
   * @param key 1 to 1,000 bytes in UTF-8
   * @param value at most 65,535 bytes in UTF-8
   * @return the version of the new entry
   * @throws IllegalArgumentException if the key or the value is too long
   */
  public CompletableFuture<Long> put(String key, String value) {
    return put(key, value, Lifetime.UNLIMITED);
  }

  /**
   * Adds or replaces an entry that ends after some time, or with this process.
   *
   * @param key see {@link #put(String, String)}
   * @param value see {@link #put(String, String)}
   * @param lifetime when the cluster removes the entry
   * @return the version of the new entry
   * @throws IllegalArgumentException if the key or the value is too long
   */
  public CompletableFuture<Long> put(String key, String value, Lifetime lifetime) {
    return map(update().put(key, value, lifetime).send(), CoordinationResult::value);
  }

  /**
   * Adds an entry if there is none with this key.
   *
   * @param key see {@link #put(String, String)}
   * @param value see {@link #put(String, String)}
   * @return the version of the new entry, or null if there is an entry with this key
   * @throws IllegalArgumentException if the key or the value is too long
   */
  public CompletableFuture<@Nullable Long> putIfAbsent(String key, String value) {
    return putIfAbsent(key, value, Lifetime.UNLIMITED);
  }

  /**
   * Adds an entry that ends after some time, or with this process, if there is none with this key.
   *
   * @param key see {@link #put(String, String)}
   * @param value see {@link #put(String, String)}
   * @param lifetime when the cluster removes the entry
   * @return the version of the new entry, or null if there is an entry with this key
   * @throws IllegalArgumentException if the key or the value is too long
   */
  public CompletableFuture<@Nullable Long> putIfAbsent(
      String key, String value, Lifetime lifetime) {
    return update().putIfAbsent(key, value, lifetime).execute();
  }

  /**
   * Replaces an entry if it has not changed.
   *
   * @param key the key
   * @param value see {@link #put(String, String)}
   * @param version the {@linkplain MapEntry#version version} that the caller has read
   * @return the version of the new entry, or null if the entry has changed or was removed
   * @throws IllegalArgumentException if the key or the value is too long
   */
  public CompletableFuture<@Nullable Long> replace(String key, String value, long version) {
    return update().replace(key, value, version).execute();
  }

  /**
   * Replaces an entry if it has not changed, and gives it another lifetime. For example, a program
   * outside of the cluster can renew a lock that it has for a minute.
   *
   * @param key the key
   * @param value see {@link #put(String, String)}
   * @param version see {@link #replace(String, String, long)}
   * @param lifetime when the cluster removes the entry
   * @return see {@link #replace(String, String, long)}
   * @throws IllegalArgumentException if the key or the value is too long
   */
  public CompletableFuture<@Nullable Long> replace(
      String key, String value, long version, Lifetime lifetime) {
    return update().replace(key, value, version, lifetime).execute();
  }

  /**
   * Removes an entry if it has not changed.
   *
   * @param key the key
   * @param version the {@linkplain MapEntry#version version} that the caller has read
   * @return true if the entry was removed
   */
  public CompletableFuture<Boolean> remove(String key, long version) {
    return map(update().remove(key, version).execute(), removed -> removed != null);
  }

  /**
   * Removes an entry, if there is one with this key.
   *
   * @param key the key
   * @return a future that completes when the entry is removed
   */
  public CompletableFuture<Void> remove(String key) {
    return map(update().remove(key).send(), result -> null);
  }

  /**
   * Returns an update, which makes several changes at once, or none:
   *
   * <pre>{@code
   * flags.update().replace("a", "off", version).put("b", "on").execute();
   * }</pre>
   *
   * @return an update without changes; the call sends nothing
   */
  public MapUpdate update() {
    return new MapUpdate(sender, name);
  }

  /**
   * Reports all present entries to a listener, and then each change, until the watch or the {@link
   * Coordination} is closed. If an entry changes several times in a short time, the listener may
   * get only the latest value.
   *
   * @param listener gets a key and its new entry, or null after a removal. The calls come one after
   *     the other, on the threads that complete the futures of the node or the client. An exception
   *     of the listener is logged.
   * @return the watch
   */
  public MapWatch watch(BiConsumer<String, @Nullable MapEntry> listener) {
    MapWatch watch = new MapWatch(sender, name, listener);
    watch.start();
    return watch;
  }
}
