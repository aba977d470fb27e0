package io.balsa.raft.coordination;

import static io.balsa.raft.coordination.DependentFuture.map;

import io.balsa.raft.NotExecutedException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.coordination.CoordinationQuery.GetEntry;
import io.balsa.raft.internal.support.IsolatedFuture;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A small replicated map, for example for settings, feature flags and the addresses of processes.
 * All maps of a cluster can hold 64 MiB in total. Each entry counts 250 extra bytes, or 350 with a
 * lifetime, and each map 250. A map without entries needs no memory.
 *
 * <p>Thread-safe. No method blocks. The futures fail like those of {@link RaftNode#propose} and
 * {@link RaftNode#read}. A {@link NotExecutedException} also reports a write that needs more memory
 * than the maps have left.
 *
 * <p>A process's writes to maps and counters run in the order of their calls, with any {@link
 * Lifetime}. A write that begins while the process holds a lock takes effect before the next holder
 * gets the lock, or never, so a release waits for the earlier writes. A write that begins after the
 * loss fails with a {@link GrantLostException} on the thread that has acquired the {@link Grant} or
 * runs its task. On other threads, and against a {@linkplain Coordination#revoke revocation}, use
 * {@link MapUpdate#ifHeld}.
 *
 * <p>To that end, all writes of a process that holds a lock or an election use the session of its
 * locks. They fail if that session ends, perhaps with a {@link io.balsa.raft.SessionLostException},
 * and its requests for locks queue behind them. Give bulk writes that need no lock a {@link
 * Coordination} of their own.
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
   * Reads all entries, as the map had them at one moment during this call. The call needs a round
   * trip for each MiB, and does not finish as long as the map changes faster than it can be read.
   *
   * @return a new map, in the order of the keys
   */
  public CompletableFuture<NavigableMap<String, MapEntry>> entries() {
    return map(readPages(new MapCopy(sender.access(), name)), entries -> entries);
  }

  private CompletableFuture<NavigableMap<String, MapEntry>> readPages(MapCopy copy) {
    return sender
        .read(copy.query())
        .thenApply(copy::add)
        .thenCompose(all -> all == null ? readPages(copy) : IsolatedFuture.completedFuture(all));
  }

  /**
   * Copies the map to the memory of this process, and keeps the copy up to date until the {@link
   * Coordination} is closed. All calls for one map share that copy. So an application can read
   * settings in each request:
   *
   * <pre>{@code
   * Map<String, String> flags = coordination.map("flags").localCopy().join();
   * boolean isDark = "on".equals(flags.get("dark-mode"));
   * }</pre>
   *
   * <p>The copy moves from one state of the map to a later one, and never shows a part of an {@link
   * #update}. Two calls can see two states. {@code Map.copyOf(flags)} returns one state. So do
   * {@code entrySet}, {@code keySet} and {@code values}, which copy the entries.
   *
   * <p>Changes arrive after a few milliseconds, including the acknowledged writes of this process.
   * Use {@link #get} to read such a write immediately. While the process is disconnected from the
   * cluster, the copy does not change.
   *
   * @return the values by key, as soon as the copy has all entries. The call waits while the
   *     cluster has no leader. The map is thread-safe, and refuses changes by the caller.
   */
  public CompletableFuture<Map<String, String>> localCopy() {
    return sender.localCopies().get(name);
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
   * Adds or replaces an entry that expires after some time, or when this process ends.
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
   * Adds an entry that expires after some time, or when this process ends, if there is none with
   * this key.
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
   * Returns an update, which applies several changes atomically:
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
   * Reports all current entries to a listener, and then the changes, until the watch or the {@link
   * Coordination} is closed. The first call has all entries, or an empty map. Each later call leads
   * to a later state of the map: it has one or more whole {@linkplain #update updates}, with only
   * the latest value of each key.
   *
   * @param listener gets the new entries in the order of their keys, with null for each removed
   *     entry. The calls come one after the other, on the threads that complete the futures of the
   *     node or the client. An exception of the listener is logged, and the watch continues.
   * @return the watch, which keeps a copy of the map in memory
   */
  public MapWatch watch(Consumer<Map<String, @Nullable MapEntry>> listener) {
    MapWatch watch = new MapWatch(sender, name, listener);
    watch.start();
    return watch;
  }
}
