package io.balsa.raft.coordination;

import io.balsa.raft.InvalidInputException;
import io.balsa.raft.coordination.CoordinationCommand.Change;
import io.balsa.raft.coordination.CoordinationCommand.IfHeld;
import io.balsa.raft.coordination.CoordinationCommand.Write;
import io.balsa.raft.coordination.CoordinationResult.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Up to 1,000 changes of a {@link ClusterMap}, which the cluster applies atomically. If one entry
 * is not as expected, the cluster applies none of them. Not thread-safe.
 *
 * <p>The parameters of all methods are those of {@link ClusterMap}.
 */
public final class MapUpdate {
  private final RequestSender sender;
  private final String map;
  private final List<Change> changes = new ArrayList<>();
  private final List<Grant> grants = new ArrayList<>();

  MapUpdate(RequestSender sender, String map) {
    this.sender = sender;
    this.map = map;
  }

  /**
   * Adds or replaces an entry.
   *
   * @param key see {@link ClusterMap#put(String, String)}
   * @param value see {@link ClusterMap#put(String, String)}
   * @return this
   * @throws IllegalArgumentException if the key or the value is too long
   */
  public MapUpdate put(String key, String value) {
    return put(key, value, Lifetime.UNLIMITED);
  }

  /**
   * Adds or replaces an entry that expires after some time, or when this process ends.
   *
   * @param key see {@link #put(String, String)}
   * @param value see {@link #put(String, String)}
   * @param lifetime when the cluster removes the entry
   * @return this
   * @throws IllegalArgumentException see {@link #put(String, String)}
   */
  public MapUpdate put(String key, String value, Lifetime lifetime) {
    return add(new Change(key, value, MapTable.ANY, lifetime));
  }

  /**
   * Adds an entry, and expects that there is none with this key.
   *
   * @param key see {@link #put(String, String)}
   * @param value see {@link #put(String, String)}
   * @param lifetime when the cluster removes the entry
   * @return this
   * @throws IllegalArgumentException see {@link #put(String, String)}
   */
  public MapUpdate putIfAbsent(String key, String value, Lifetime lifetime) {
    return add(new Change(key, value, MapTable.ABSENT, lifetime));
  }

  /**
   * Replaces an entry, and expects that it has not changed.
   *
   * @param key see {@link #put(String, String)}
   * @param value see {@link #put(String, String)}
   * @param version the expected {@linkplain MapEntry#version version}
   * @return this
   * @throws IllegalArgumentException see {@link #put(String, String)}; also if the version is not
   *     positive
   */
  public MapUpdate replace(String key, String value, long version) {
    return replace(key, value, version, Lifetime.UNLIMITED);
  }

  /**
   * Replaces an entry, and expects that it has not changed. The new entry expires after some time,
   * or when this process ends.
   *
   * @param key see {@link #put(String, String)}
   * @param value see {@link #put(String, String)}
   * @param version see {@link #replace(String, String, long)}
   * @param lifetime when the cluster removes the entry
   * @return this
   * @throws IllegalArgumentException see {@link #replace(String, String, long)}
   */
  public MapUpdate replace(String key, String value, long version, Lifetime lifetime) {
    return add(new Change(key, value, checked(version), lifetime));
  }

  /**
   * Removes an entry, if there is one with this key.
   *
   * @param key the key
   * @return this
   * @throws IllegalArgumentException see {@link #put(String, String)}
   */
  public MapUpdate remove(String key) {
    return add(new Change(key, null, MapTable.ANY, Lifetime.UNLIMITED));
  }

  /**
   * Removes an entry, and expects that it has not changed.
   *
   * @param key the key
   * @param version the expected {@linkplain MapEntry#version version}
   * @return this
   * @throws IllegalArgumentException see {@link #replace(String, String, long)}
   */
  public MapUpdate remove(String key, long version) {
    return add(new Change(key, null, checked(version), Lifetime.UNLIMITED));
  }

  /**
   * Makes this update depend on a grant. The cluster applies the update only if the grant still has
   * its lock at that moment, so not after it was closed, lost or revoked. After several calls, the
   * update needs all of the grants.
   *
   * @param grant a grant of the same {@link Coordination}. Without it, the future of {@link
   *     #execute} fails with a {@link GrantLostException}, and nothing has changed.
   * @return this
   * @throws IllegalArgumentException if the grant belongs to another {@code Coordination}
   */
  public MapUpdate ifHeld(Grant grant) {
    if (grant.claim.access() != sender.access()) {
      throw new IllegalArgumentException(grant + " belongs to another Coordination than the map");
    }
    grants.add(grant);
    return this;
  }

  private static long checked(long version) {
    if (version < 1) {
      throw new InvalidInputException("the version of an entry must be positive: " + version);
    }
    return version;
  }

  private MapUpdate add(Change change) {
    changes.add(change);
    return this;
  }

  /**
   * Applies all changes, or none.
   *
   * @return the version of all new entries, or null if an entry was not as expected. The future
   *     fails as described in {@link ClusterMap}.
   * @throws IllegalArgumentException if the update has no changes, more than 1,000, or two of the
   *     same key, or if it is too large
   */
  public CompletableFuture<@Nullable Long> execute() {
    return DependentFuture.map(
        send(), result -> result.status() == Status.DONE ? result.value() : null);
  }

  CompletableFuture<CoordinationResult> send() {
    Write write = new Write(map, changes);
    if (grants.isEmpty()) {
      return sender.write(write, List.of());
    }
    return sender.write(
        new IfHeld(grants.stream().map(g -> g.claim.held()).toList(), write), grants);
  }
}
