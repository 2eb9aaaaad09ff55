package dev.verdigris.live;

import dev.verdigris.model.InvariantViolation;
import dev.verdigris.model.MalformedMessage;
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

/// Keys of rows that were touched, by table; each once, in the order of the touches.
final class TouchedRows {
  /// Keys of one table for which memory is kept. Beyond it all of the table counts as touched.
  static final int KEYS_MAX = Feed.KEYS_MAX;

  private final Map<String, Set<List<SqlValue>>> keys = new HashMap<>();
  private final Set<String> whole = new HashSet<>();

  void add(WriteSet touches) {
    touches
        .byTable()
        .forEach(
            (table, touched) -> {
              if (touched.isAll()) {
                addAll(table);
              } else if (!whole.contains(table)) {
                Set<List<SqlValue>> known = keys.computeIfAbsent(table, _ -> new LinkedHashSet<>());
                touched.forEach(key -> known.add(values(key)));
                limit(table, known);
              }
            });
  }

  void add(TouchedRows more) {
    more.whole.forEach(this::addAll);
    more.keys.forEach(
        (table, touched) -> {
          if (!whole.contains(table)) {
            Set<List<SqlValue>> known = keys.computeIfAbsent(table, _ -> new LinkedHashSet<>());
            known.addAll(touched);
            limit(table, known);
          }
        });
  }

  private void limit(String table, Set<List<SqlValue>> known) {
    if (known.size() > KEYS_MAX) {
      addAll(table);
    }
  }

  private void addAll(String table) {
    whole.add(table);
    keys.remove(table);
  }

  private static List<SqlValue> values(PackedKey key) {
    try {
      return key.unpack();
    } catch (MalformedMessage e) {
      throw new InvariantViolation("a key that was touched can be unpacked");
    }
  }

  /// Tables of which some keys are known.
  Set<String> tables() {
    return keys.keySet();
  }

  Collection<List<SqlValue>> keys(String table) {
    return keys.getOrDefault(table, Set.of());
  }

  /// Tables of which any row may have been touched.
  Set<String> whole() {
    return whole;
  }
}
