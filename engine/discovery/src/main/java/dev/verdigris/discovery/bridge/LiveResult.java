package dev.verdigris.discovery.bridge;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The current rows of a live query by key. Confined to the bridge's thread.
final class LiveResult {
  private static final int ROW_CHARS_MAX = 16_384;

  /// The memory of a row besides its values: its key, lists and map entries.
  private static final long ROW_OVERHEAD_BYTES = 400;

  private final Map<Long, Row> byId = new HashMap<>();
  private final Map<Row, List<Row>> byKey = new HashMap<>();
  private final RowLayout layout;
  private final Predicate<Row> hasRoom;
  private final UnaryOperator<Row> counterpart;
  private long bytes;
  private long skipped;
  private long skippedBytes;
  private boolean isComplete;

  /// @param hasRoom decides whether a new row with this key is kept
  /// @param counterpart returns the other side's row for a key, with which values are shared
  LiveResult(RowLayout layout, Predicate<Row> hasRoom, UnaryOperator<Row> counterpart) {
    this.layout = layout;
    this.hasRoom = hasRoom;
    this.counterpart = counterpart;
  }

  /// Applies whole transactions, and returns the previous rows of the keys that they have changed.
  Map<Row, Row> apply(List<RowEvent> events) {
    var before = new LinkedHashMap<Row, Row>();
    for (RowEvent event : events) {
      if (event.kind() == RowEvent.Kind.COMPLETE) {
        isComplete = true;
        continue;
      }
      Row old = byId.remove(event.id());
      if (old != null) {
        Row key = layout.keyOf(old);
        bytes -= bytesOf(old);
        before.putIfAbsent(key, get(key));
        byKey.computeIfPresent(key, (_, rows) -> rows.remove(old) && rows.isEmpty() ? null : rows);
      } else if (event.kind() != RowEvent.Kind.INSERT && skipped > 0) {
        skippedBytes -= skippedBytes / skipped--;
      }
      if (event.kind() != RowEvent.Kind.DELETE) {
        add(event, before);
      }
    }
    before
        .entrySet()
        .removeIf(old -> old.getValue().equals(get(old.getKey())) && isUsable(old.getKey()));
    return before;
  }

  private void add(RowEvent event, Map<Row, Row> before) {
    Row received = layout.normalize(event.row());
    Row key = layout.keyOf(received);
    if (!hasRoom.test(key)) {
      skipped++;
      skippedBytes += bytesOf(received);
      return;
    }
    Row previous = before.computeIfAbsent(key, this::get);
    Row row = received.sharing(previous).sharing(counterpart.apply(key));
    bytes += bytesOf(row);
    byId.put(event.id(), row);
    byKey.computeIfAbsent(key, _ -> new ArrayList<>(1)).add(row);
  }

  private static long bytesOf(Row row) {
    return ROW_OVERHEAD_BYTES + row.chars();
  }

  /// Returns the estimated memory of the rows that are kept.
  long bytes() {
    return bytes;
  }

  long skippedBytes() {
    return skippedBytes;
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
    return rows.getFirst().chars() > ROW_CHARS_MAX ? "has a row above 16 KiB" : null;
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
