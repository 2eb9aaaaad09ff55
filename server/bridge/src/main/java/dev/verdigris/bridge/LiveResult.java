package dev.verdigris.bridge;

import dev.verdigris.client.LiveEvent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The current rows of a live query by key. Confined to the bridge's thread.
final class LiveResult {
  private static final int ROW_CHARS_MAX = 16_384;

  private final Map<Long, Row> byId = new HashMap<>();
  private final Map<Row, List<Row>> byKey = new HashMap<>();
  private final TargetTable table;
  private final Predicate<Row> hasRoom;
  private long skipped;
  private boolean isComplete;

  /// @param hasRoom decides whether a new row with this key is kept
  LiveResult(TargetTable table, Predicate<Row> hasRoom) {
    this.table = table;
    this.hasRoom = hasRoom;
  }

  /// Applies whole transactions, and returns the previous rows of the keys that they have changed.
  Map<Row, Row> apply(List<LiveEvent> events) {
    var before = new LinkedHashMap<Row, Row>();
    for (LiveEvent event : events) {
      switch (event) {
        case LiveEvent.Start _ -> {}
        case LiveEvent.Complete _ -> isComplete = true;
        case LiveEvent.Row(long id, var values) -> add(id, values, before);
        case LiveEvent.Change(var kind, long id, var values, _) -> {
          Row old = byId.remove(id);
          if (old != null) {
            Row key = table.keyOf(old);
            before.putIfAbsent(key, get(key));
            byKey.computeIfPresent(
                key, (_, rows) -> rows.remove(old) && rows.isEmpty() ? null : rows);
          } else if (kind != LiveEvent.Kind.INSERT) {
            skipped--;
          }
          if (kind != LiveEvent.Kind.DELETE) {
            add(id, values, before);
          }
        }
      }
    }
    before
        .entrySet()
        .removeIf(old -> old.getValue().equals(get(old.getKey())) && isUsable(old.getKey()));
    return before;
  }

  private void add(long id, List<@Nullable Object> values, Map<Row, Row> before) {
    Row row = table.normalize(Row.of(values));
    Row key = table.keyOf(row);
    if (!hasRoom.test(key)) {
      skipped++;
      return;
    }
    before.putIfAbsent(key, get(key));
    byId.put(id, row);
    byKey.computeIfAbsent(key, _ -> new ArrayList<>(1)).add(row);
  }

  Row get(Row key) {
    return byKey.getOrDefault(key, List.of(Row.ABSENT)).getFirst();
  }

  boolean isUsable(Row key) {
    return defectOf(key) == null;
  }

  /// Returns why the row with this key cannot be copied, or null if it can.
  @Nullable String defectOf(Row key) {
    List<Row> rows = byKey.get(key);
    if (rows == null) {
      return null;
    } else if (key.values().stream().anyMatch(Objects::isNull)) {
      return "contains NULL";
    } else if (!rows.stream().allMatch(rows.getFirst()::equals)) {
      return "has several different rows in the query's result";
    }
    return rows.getFirst().toString().length() > ROW_CHARS_MAX ? "has a row above 16 KiB" : null;
  }

  Set<Row> keys() {
    return byKey.keySet();
  }

  int size() {
    return byId.size();
  }

  /// Returns the number of current rows for which there was no room.
  long skipped() {
    return skipped;
  }

  boolean isComplete() {
    return isComplete;
  }
}
