package dev.verdigris.live;

import dev.verdigris.json.JsonBytes;
import dev.verdigris.memory.MemoryAccount;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.RowValues;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.SqlNames;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Publishes the keys of a table's rows that were written or deleted.
///
/// An event reports whether the row exists in the newest snapshot. Snapshots only move forward, so
/// the last event for a key reflects its current state.
final class TableUpdates {
  /// The most unread bytes that are buffered for a subscriber, enough for at least 100,000 keys. It
  /// is large because these events cannot be read from disk.
  static final int LAG_BYTES_MAX = 8 << 20;

  private final UUID id;
  private final String table;
  private final List<String> keys;
  private final EventChannel channel;
  private final String existsSql;
  private long publishedBatches;

  /// @param keys the primary key columns, in key order
  TableUpdates(UUID id, String table, List<String> keys, MemoryAccount bufferedBytes) {
    this.channel = new EventChannel(0, true, LAG_BYTES_MAX, bufferedBytes);
    this.id = id;
    this.table = table;
    this.keys = List.copyOf(keys);
    String where =
        IntStream.range(0, keys.size())
            .mapToObj(i -> SqlNames.quoted(keys.get(i)) + " = ?" + (i + 1))
            .collect(Collectors.joining(" AND "));
    String values =
        IntStream.range(0, keys.size())
            .mapToObj(i -> "?" + (i + 1))
            .collect(Collectors.joining(", "));
    this.existsSql =
        "SELECT EXISTS (SELECT 1 FROM main."
            + SqlNames.quoted(table)
            + " WHERE "
            + where
            + "), "
            + values;
  }

  UUID id() {
    return id;
  }

  String table() {
    return table;
  }

  List<String> keys() {
    return keys;
  }

  EventChannel channel() {
    return channel;
  }

  /// Returns the event lines for the written rows, or null if there are none.
  byte @Nullable [] lines(Snapshot snapshot, Collection<List<SqlValue>> touched, JsonBytes json) {
    json.clear();
    for (List<SqlValue> key : touched) {
      Statement row = snapshot.query(existsSql, key);
      try {
        row.step();
        json.raw(
            row.columnLong(0) == 0 ? "{\"notify\":[\"delete\",[" : "{\"notify\":[\"update\",[");
        RowValues.append(json.markInfinities(), row, 1);
        json.raw("]]}\n");
      } finally {
        row.reset();
      }
    }
    return json.length() == 0 ? null : json.toByteArray();
  }

  /// Returns the position of the next batch of events in the channel.
  long nextBatch() {
    publishedBatches++;
    return publishedBatches;
  }
}
