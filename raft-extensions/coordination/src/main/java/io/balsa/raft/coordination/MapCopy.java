package io.balsa.raft.coordination;

import io.balsa.raft.coordination.CoordinationQuery.AwaitChanges;
import io.balsa.raft.coordination.MapChanges.Cursor;
import java.util.AbstractMap;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A copy of a map, which collects pages until they form a state that the map had. One thread at a
 * time adds pages. The methods of {@link Map} are thread-safe.
 */
final class MapCopy extends AbstractMap<String, String> {
  private final ClusterAccess access;
  private final String name;
  private volatile ImmutableTree<String, MapEntry> state = ImmutableTree.empty();

  /** The differences between the state and the pages since then. */
  private NavigableMap<String, @Nullable MapEntry> changes = new TreeMap<>();

  private Cursor cursor = Cursor.START;

  /** The cluster to which the cursor belongs. */
  private @Nullable Object cluster;

  MapCopy(ClusterAccess access, String name) {
    this.access = access;
    this.name = name;
  }

  /** Returns the query for the next page. */
  AwaitChanges query() {
    Object present = access.clusterId();
    if (!present.equals(cluster)) {
      cursor = Cursor.START;
    }
    cluster = present;
    return new AwaitChanges(name, cursor);
  }

  /**
   * Adds the result of the latest query.
   *
   * @return the differences from the previous state, or null if the next state needs more pages
   */
  @Nullable NavigableMap<String, @Nullable MapEntry> add(MapChanges page) {
    if (!access.clusterId().equals(cluster)) {
      return null; // the cursor means nothing in another cluster
    }
    if (page.isReset()) {
      changes.clear();
      state.forEach(entry -> changes.put(entry.getKey(), null));
    }
    changes.putAll(page.entries());
    for (String key : page.entries().keySet()) {
      changes.remove(key, state.get(key)); // unchanged
    }
    cursor = page.next();
    if (cursor.hasMore()) {
      return null;
    }
    NavigableMap<String, @Nullable MapEntry> complete = changes;
    changes = new TreeMap<>();
    ImmutableTree<String, MapEntry> next = state;
    for (Entry<String, @Nullable MapEntry> change : complete.entrySet()) {
      MapEntry entry = change.getValue();
      next = entry == null ? next.without(change.getKey()) : next.with(change.getKey(), entry);
    }
    state = next;
    return complete;
  }

  @Override
  public @Nullable String get(Object key) {
    return getOrDefault(key, null);
  }

  @Override
  public @Nullable String getOrDefault(Object key, @Nullable String absent) {
    MapEntry entry = key instanceof String text ? state.get(text) : null;
    return entry == null ? absent : entry.value();
  }

  @Override
  public boolean containsKey(Object key) {
    return get(key) != null;
  }

  @Override
  public int size() {
    return state.size();
  }

  @Override
  public Set<Entry<String, String>> entrySet() {
    return snapshot().entrySet();
  }

  @Override
  public Set<String> keySet() {
    return snapshot().keySet();
  }

  @Override
  public Collection<String> values() {
    return snapshot().values();
  }

  /** A live view would break streams, which read its size and its elements in two calls. */
  private Map<String, String> snapshot() {
    Map<String, String> values = new LinkedHashMap<>();
    state.forEach(entry -> values.put(entry.getKey(), entry.getValue().value()));
    return Collections.unmodifiableMap(values);
  }
}
