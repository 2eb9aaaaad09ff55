package dev.verdigris.live;

import dev.verdigris.json.JsonBytes;
import dev.verdigris.sqlite.Statement;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/// Serializes stream events, each as one line of JSON.
final class EventJson {
  /// The type of a change, with the number that represents it on disk.
  enum ChangeType {
    INSERT(0),
    UPDATE(1),
    DELETE(2);

    private static final ChangeType[] ALL = values();

    private final int number;

    private final byte[] head =
        ("{\"change\":[\"" + name().toLowerCase(Locale.ROOT) + "\",")
            .getBytes(StandardCharsets.US_ASCII);

    ChangeType(int number) {
      this.number = number;
    }

    int number() {
      return number;
    }

    /// Relies on the constants being declared in the order of their numbers.
    static ChangeType of(long number) {
      return ALL[(int) number];
    }
  }

  private static final byte[] ROW = "{\"row\":[".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] CELLS = ",[".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] END = "]}\n".getBytes(StandardCharsets.US_ASCII);

  private EventJson() {}

  static byte[] columns(Statement query) {
    var json = new JsonBytes().raw("{\"columns\":[");
    for (int i = 0; i < query.columnCount(); i++) {
      if (i > 0) {
        json.raw(',');
      }
      json.string(query.columnName(i));
    }
    return json.raw("]}\n").toByteArray();
  }

  /// @param cells see [ResultRow#cells]
  static void row(JsonBytes json, LiveQuery query, long row, byte[] cells) {
    int length = SortKeys.cellsLength(cells);
    json.raw(ROW).number(row).raw(CELLS).raw(cells, 0, length).raw(']');
    end(json, query, cells, length);
  }

  static void change(
      JsonBytes json, LiveQuery query, ChangeType change, long row, byte[] cells, long id) {
    int length = SortKeys.cellsLength(cells);
    json.raw(change.head).number(row).raw(CELLS).raw(cells, 0, length).raw("],").number(id);
    end(json, query, cells, length);
  }

  private static void end(JsonBytes json, LiveQuery query, byte[] cells, int length) {
    if (query.publishesSortKeys() && length < cells.length) {
      json.raw(",\"").raw(cells, length + 1, cells.length).raw('"');
    }
    json.raw(END);
  }

  static void endOfBatch(JsonBytes json, long lastChange) {
    json.raw("{\"eob\":{\"change_id\":").number(lastChange).raw("}}\n");
  }

  static void endOfRows(JsonBytes json, long nanos, long lastChange) {
    json.raw("{\"eoq\":{\"time\":")
        .number(nanos / 1e9)
        .raw(",\"change_id\":")
        .number(lastChange)
        .raw("}}\n");
  }

  static byte[] error(String message) {
    return new JsonBytes().raw("{\"error\":").string(message).raw("}\n").toByteArray();
  }
}
