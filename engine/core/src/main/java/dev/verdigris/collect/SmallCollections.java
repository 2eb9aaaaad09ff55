package dev.verdigris.collect;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Supplier;

/// Delays the allocation of a collection that has thousands of instances, most of which stay empty or
/// have one entry. An empty [HashMap] takes 40 bytes, and one with an entry at least 88.
///
/// The field starts as [Collections#emptyMap] or [Collections#emptySet], which also accept `remove`,
/// `clear` and `retainAll`. Each method returns the field's next value:
///
/// ```java
/// names = SmallCollections.writable(names, HashSet::new);
/// names.add(name);
/// ```
///
/// A factory must return an empty [HashMap], [SortedMap] or [HashSet], or a subclass. Its result is
/// never replaced, and so iterates in the same order as if it had been there from the start.
public final class SmallCollections {
  private SmallCollections() {}

  /// Returns `set` if it is from the factory, and otherwise a copy that is.
  public static <E> Set<E> writable(Set<E> set, Supplier<Set<E>> factory) {
    if (set instanceof HashSet) {
      return set;
    }
    Set<E> copy = factory.get();
    copy.addAll(set);
    return copy;
  }

  /// Returns `map` if it is from the factory, and otherwise a copy that is.
  public static <K, V> Map<K, V> writable(Map<K, V> map, Supplier<Map<K, V>> factory) {
    if (isWritable(map)) {
      return map;
    }
    Map<K, V> copy = factory.get();
    map.forEach(copy::put); // putAll would choose another table size, and so another order
    return copy;
  }

  /// Adds or replaces an entry. A map that has never had two entries is immutable and takes 32 bytes,
  /// so change it only with this method and [#without].
  public static <K, V> Map<K, V> with(Map<K, V> map, K key, V value, Supplier<Map<K, V>> factory) {
    if (!isWritable(map) && (map.isEmpty() || map.containsKey(key))) {
      return Collections.singletonMap(key, value);
    }
    Map<K, V> result = writable(map, factory);
    result.put(key, value);
    return result;
  }

  /// Removes an entry, if there is one, from a result of [#with].
  public static <K, V> Map<K, V> without(Map<K, V> map, K key) {
    if (!isWritable(map)) {
      return map.containsKey(key) ? Collections.emptyMap() : map;
    }
    map.remove(key);
    return map;
  }

  private static boolean isWritable(Map<?, ?> map) {
    return map instanceof HashMap || map instanceof SortedMap;
  }
}
