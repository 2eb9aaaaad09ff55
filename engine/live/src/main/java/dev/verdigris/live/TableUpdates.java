package dev.verdigris.live;

import dev.verdigris.crr.tables.Names;
import dev.verdigris.json.JsonBytes;
import dev.verdigris.json.RowValues;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.Statement;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Tells which rows of a table were written or deleted.
///
/// What is told of a row is whether the newest snapshot has it. Snapshots only go forward, so what
/// comes last of a key is how things are.
final class TableUpdates {
  /// What a stream may leave untaken, as it cannot be had from disk: a hundred thousand keys or
  /// more.
  static final int LAG_BYTES_MAX = 8 << 20;

  private final UUID id;
  private final String table;
  private final List<String> keys;
  private final Channel channel;
  private final String question;
  private long told;

  /// @param keys the columns of the primary key, in its order
  TableUpdates(UUID id, String table, List<String> keys, BufferedBytes untaken) {
    this.channel = new Channel(0, true, LAG_BYTES_MAX, untaken);
    this.id = id;
    this.table = table;
    this.keys = List.copyOf(keys);
    String where =
        IntStream.range(0, keys.size())
            .mapToObj(i -> Names.quoted(keys.get(i)) + " = ?" + (i + 1))
            .collect(Collectors.joining(" AND "));
    String values =
        IntStream.range(0, keys.size())
            .mapToObj(i -> "?" + (i + 1))
            .collect(Collectors.joining(", "));
    this.question =
        "SELECT EXISTS (SELECT 1 FROM main."
            + Names.quoted(table)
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

  Channel channel() {
    return channel;
  }

  /// The lines for rows that were touched; null if there are none.
  byte @Nullable [] lines(Snapshot now, Collection<List<SqlValue>> touched, JsonBytes json) {
    json.clear();
    for (List<SqlValue> key : touched) {
      Statement row = now.ask(question, key);
      try {
        row.step();
        json.raw(
            row.columnLong(0) == 0 ? "{\"notify\":[\"delete\",[" : "{\"notify\":[\"update\",[");
        RowValues.append(json, row, 1);
        json.raw("]]}\n");
      } finally {
        row.reset();
      }
    }
    return json.length() == 0 ? null : json.toByteArray();
  }

  void tell(byte[] lines) {
    told++;
    channel.tell(lines, told);
  }
}
