package dev.verdigris.live;

import dev.verdigris.model.InvariantViolationError;
import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import dev.verdigris.store.Feed;
import dev.verdigris.store.WriteSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The distinct keys of the rows that were inserted, updated or deleted, by table and in write
/// order.
final class TouchedRows {
  /// The limit on tracked keys per table. Above it, every row of the table counts as written.
  static final int KEYS_MAX = Feed.KEYS_MAX;

  private final Map<String, Set<List<SqlValue>>> keys = new HashMap<>();
  private final Set<String> overflowedTables = new HashSet<>();

  void add(WriteSet writeSet) {
    writeSet
        .byTable()
        .forEach((table, touched) -> {
          if (touched.isAll()) {
            markOverflowed(table);
          } else if (!overflowedTables.contains(table)) {
            Set<List<SqlValue>> tracked = keys.computeIfAbsent(table, _ -> new LinkedHashSet<>());
            touched.forEach(key -> tracked.add(values(key)));
            limit(table, tracked);
          }
        });
  }

  void add(TouchedRows other) {
    other.overflowedTables.forEach(this::markOverflowed);
    other.keys.forEach((table, touched) -> {
      if (!overflowedTables.contains(table)) {
        Set<List<SqlValue>> tracked = keys.computeIfAbsent(table, _ -> new LinkedHashSet<>());
        tracked.addAll(touched);
        limit(table, tracked);
      }
    });
  }

  private void limit(String table, Set<List<SqlValue>> tracked) {
    if (tracked.size() > KEYS_MAX) {
      markOverflowed(table);
    }
  }

  private void markOverflowed(String table) {
    overflowedTables.add(table);
    keys.remove(table);
  }

  static List<SqlValue> values(PackedKey key) {
    try {
      return key.unpack();
    } catch (MalformedMessageException e) {
      throw new InvariantViolationError("the key of a written row cannot be unpacked");
    }
  }

  /// Returns the tables whose written keys are tracked individually.
  Set<String> tables() {
    return keys.keySet();
  }

  Collection<List<SqlValue>> keys(String table) {
    return keys.getOrDefault(table, Set.of());
  }

  /// Returns the tables in which any row may have been written.
  Set<String> overflowedTables() {
    return overflowedTables;
  }
}
