package io.balsa.raft.table;

import java.util.AbstractCollection;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/** Shows an immutable tree of encoded rows as a map of objects. */
final class TableView<K, V> extends AbstractMap<K, V> implements NavigableMap<K, V> {
  private final Table<K, V> table;
  private final TreePMap<byte[], byte[]> tree;

  TableView(Table<K, V> table, TreePMap<byte[], byte[]> tree) {
    this.table = table;
    this.tree = tree;
  }

  private TableView<K, V> with(TreePMap<byte[], byte[]> part) {
    return new TableView<>(table, part);
  }

  private @Nullable K key(byte @Nullable [] key) {
    return key == null ? null : table.keys.decode(key);
  }

  private @Nullable Entry<K, V> entry(@Nullable Entry<byte[], byte[]> row) {
    return row == null ? null : decode(row);
  }

  private Entry<K, V> decode(Entry<byte[], byte[]> row) {
    return new SimpleImmutableEntry<>(
        table.keys.decode(row.getKey()), table.rows.decode(row.getValue()));
  }

  /** Like a hash map, a view has no row for null or for a key of another type. */
  private byte @Nullable [] find(@Nullable Object key) {
    return table.keys.isKey(key) ? tree.get(table.encodeKey(key)) : null;
  }

  @Override
  public @Nullable V get(@Nullable Object key) {
    return table.decode(find(key));
  }

  @Override
  public boolean containsKey(@Nullable Object key) {
    return find(key) != null;
  }

  @Override
  public int size() {
    return tree.size();
  }

  @Override
  public Comparator<K> comparator() {
    return Comparator.comparing(table::encodeKey, tree.comparator());
  }

  private <T> Iterator<T> iterator(Function<Entry<byte[], byte[]>, T> decoder) {
    Iterator<Entry<byte[], byte[]>> rows = tree.entrySet().iterator();
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        return rows.hasNext();
      }

      @Override
      public T next() {
        return decoder.apply(rows.next());
      }
    };
  }

  Iterator<K> keyIterator() {
    return iterator(row -> table.keys.decode(row.getKey()));
  }

  @Override
  public Set<Entry<K, V>> entrySet() {
    return new AbstractSet<>() {
      @Override
      public int size() {
        return tree.size();
      }

      @Override
      public Iterator<Entry<K, V>> iterator() {
        return TableView.this.iterator(TableView.this::decode);
      }

      @Override
      public Spliterator<Entry<K, V>> spliterator() {
        return Spliterators.spliterator(this, Spliterator.ORDERED | Spliterator.DISTINCT);
      }
    };
  }

  @Override
  public Collection<V> values() {
    return new AbstractCollection<>() {
      @Override
      public int size() {
        return tree.size();
      }

      @Override
      public Iterator<V> iterator() {
        return TableView.this.iterator(row -> table.rows.decode(row.getValue()));
      }

      @Override
      public Spliterator<V> spliterator() {
        return Spliterators.spliterator(this, Spliterator.ORDERED);
      }
    };
  }

  @Override
  public NavigableSet<K> keySet() {
    return navigableKeySet();
  }

  @Override
  public NavigableSet<K> navigableKeySet() {
    return new KeyView<>(this);
  }

  @Override
  public NavigableSet<K> descendingKeySet() {
    return new KeyView<>(descendingMap());
  }

  @Override
  public TableView<K, V> descendingMap() {
    return with(tree.descendingMap());
  }

  @Override
  public TableView<K, V> subMap(K from, boolean withFrom, K to, boolean withTo) {
    return with(tree.subMap(table.encodeKey(from), withFrom, table.encodeKey(to), withTo));
  }

  @Override
  public TableView<K, V> subMap(K from, K to) {
    return subMap(from, true, to, false);
  }

  @Override
  public TableView<K, V> headMap(K to, boolean inclusive) {
    return with(tree.headMap(table.encodeKey(to), inclusive));
  }

  @Override
  public TableView<K, V> headMap(K to) {
    return headMap(to, false);
  }

  @Override
  public TableView<K, V> tailMap(K from, boolean inclusive) {
    return with(tree.tailMap(table.encodeKey(from), inclusive));
  }

  @Override
  public TableView<K, V> tailMap(K from) {
    return tailMap(from, true);
  }

  @Override
  public K firstKey() {
    return table.keys.decode(tree.firstKey());
  }

  @Override
  public @Nullable Entry<K, V> firstEntry() {
    return tree.isEmpty() ? null : decode(tree.firstEntry()); // the tree would throw
  }

  @Override
  public K lastKey() {
    return table.keys.decode(tree.lastKey());
  }

  @Override
  public @Nullable Entry<K, V> lastEntry() {
    return tree.isEmpty() ? null : decode(tree.lastEntry());
  }

  @Override
  public @Nullable K lowerKey(K key) {
    return key(tree.lowerKey(table.encodeKey(key)));
  }

  @Override
  public @Nullable Entry<K, V> lowerEntry(K key) {
    return entry(tree.lowerEntry(table.encodeKey(key)));
  }

  @Override
  public @Nullable K floorKey(K key) {
    return key(tree.floorKey(table.encodeKey(key)));
  }

  @Override
  public @Nullable Entry<K, V> floorEntry(K key) {
    return entry(tree.floorEntry(table.encodeKey(key)));
  }

  @Override
  public @Nullable K ceilingKey(K key) {
    return key(tree.ceilingKey(table.encodeKey(key)));
  }

  @Override
  public @Nullable Entry<K, V> ceilingEntry(K key) {
    return entry(tree.ceilingEntry(table.encodeKey(key)));
  }

  @Override
  public @Nullable K higherKey(K key) {
    return key(tree.higherKey(table.encodeKey(key)));
  }

  @Override
  public @Nullable Entry<K, V> higherEntry(K key) {
    return entry(tree.higherEntry(table.encodeKey(key)));
  }

  @Override
  public Entry<K, V> pollFirstEntry() {
    throw new UnsupportedOperationException();
  }

  @Override
  public Entry<K, V> pollLastEntry() {
    throw new UnsupportedOperationException();
  }
}
