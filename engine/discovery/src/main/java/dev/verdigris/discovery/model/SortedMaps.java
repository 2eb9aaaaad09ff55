package dev.verdigris.discovery.model;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Copies maps so that they iterate in key order on every node.
public final class SortedMaps {
  private SortedMaps() {}

  /// Small maps get the compact form, because the catalog holds several for each instance.
  public static <V> Map<String, V> copyOf(Map<String, V> map) {
    if (map instanceof CompactMap) {
      return map;
    }
    return map.size() <= 1 ? Map.copyOf(map) : new CompactMap<>(map);
  }

  /// An immutable map in one array, sorted by key. Lookups scan it.
  private static final class CompactMap<V> extends AbstractMap<String, V> {
    private final List<Map.Entry<String, V>> entries;

    CompactMap(Map<String, V> map) {
      entries =
          map.entrySet().stream()
              .map(each -> Map.entry(each.getKey(), each.getValue()))
              .sorted(Map.Entry.comparingByKey())
              .toList();
    }

    @Override
    public Set<Map.Entry<String, V>> entrySet() {
      return new AbstractSet<>() {
        @Override
        public Iterator<Map.Entry<String, V>> iterator() {
          return entries.iterator();
        }

        @Override
        public int size() {
          return entries.size();
        }
      };
    }
  }
}
